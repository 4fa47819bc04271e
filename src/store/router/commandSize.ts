import { commandBytesMax, partBytesMax } from '../command/index.ts';
import type { ReplyBody } from './storePort.ts';

/**
 * The refusal of a command that is too large: a peer that sent such a message would violate an assertion and stop.
 * Undefined if the size is valid.
 */
export function refuseCommand(bytes: number): ReplyBody | undefined {
  if (bytes <= commandBytesMax) return undefined;
  const text = `the command takes ${bytes} bytes, and the limit is ${commandBytesMax}. Send fewer or smaller values`;
  return { kind: 'done', answer: { kind: 'error', problem: 'tooLarge', text } };
}

/**
 * The same for a part that the router creates from a command over several cells. A part may be larger than the command:
 * it may contain the members of a set, for example, which a single cell would look up itself.
 */
export function refusePart(bytes: number): ReplyBody | undefined {
  if (bytes <= partBytesMax) return undefined;
  const size = `the part for one of them takes ${bytes} bytes. The limit is ${partBytesMax}`;
  const reason = `its keys lie in several cells, and ${size}. Send fewer or smaller values`;
  return { kind: 'refused', reason, blockedBy: 'apart' };
}
