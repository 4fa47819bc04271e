/* Deprecated names of version 0.1, kept for existing programs. New programs use the names before `as`. */
export type { PeerRun as Life, StartPeer as Boot } from '../foundation/world/simulated/index.ts';
export {
  InteractiveRings as WatchedRings,
  type InteractiveRingsOptions as WatchedRingsOptions,
} from './interactive/interactiveRings.ts';
export type { InteractiveRun as Watched } from './interactive/interactiveRun.ts';
export { InteractiveStore as WatchedRun } from './interactive/interactiveStore.ts';
export type { ManualFault as Meddling } from './interactive/manualFaults.ts';
export type { ActionContext as Stage, PlannedStep as Deed } from './trials/action.ts';
export { type StartCondition as Cue, schedule as course } from './trials/process.ts';
