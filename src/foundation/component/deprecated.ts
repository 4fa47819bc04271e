/*
 * Names of version 0.1, for programs written with them. New programs use the names before `as`.
 */
export type { RequestError as Unanswered, RequestPayload as Uncorrelated } from './ask.ts';
export {
  type EventCodec as Crossing,
  emitDecoded as sayCrossing,
  onDecoded as hearCrossing,
  type PortEnd as Landing,
} from './eventCodec.ts';
export {
  RolloutTarget as Site,
  type RolloutTargetInit as SiteInit,
  RolloutTargets as Sites,
} from './reconfiguration/rolloutTarget.ts';
export type { Recipient as Hearer } from './ref.ts';
export { encodeWithRefs as encodeAcross, parseWithRefs as parseAcross, type RefCodec as Border } from './refCodec.ts';
