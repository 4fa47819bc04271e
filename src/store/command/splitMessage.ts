import { unreachable } from '../../foundation/base/index.ts';
import { groupBytesMax } from './limits.ts';
import type { RequestMessage } from './requestMessages.ts';

/** Splits a message into several that each fit between two peers, because its list may be long and have large items. */
export function splitMessage(message: RequestMessage): readonly RequestMessage[] {
  switch (message.kind) {
    case 'results':
      return split(message, 'results', ({ result }) => result.length);
    case 'answers':
    case 'nearAnswers':
      return split(message, 'answers', ({ result }) => result?.length ?? 0);
    case 'read':
    case 'followerRead':
      return split(message, 'reads', ({ command }) => command.length);
    case 'forward':
    case 'notLeader':
    case 'leaderChanged':
    case 'cells':
    case 'overdue':
    case 'fetchPart':
    case 'resultPart':
      return [message];
    default:
      return unreachable(message);
  }
}

/**
 * Splits the list in `field` into parts of at most `groupBytesMax` bytes. A single item may be larger, up to the
 * limits of commands and answers.
 */
function split<F extends string, M extends RequestMessage & Record<F, readonly unknown[]>>(
  whole: M,
  field: F,
  lengthOf: (item: M[F][number]) => number,
): readonly RequestMessage[] {
  const items = whole[field];
  const pieces: RequestMessage[] = [];
  let from = 0;
  let size = 0;

  for (let i = 0; i < items.length; i++) {
    const length = lengthOf(items[i]!);
    if (size + length > groupBytesMax && i > from) {
      pieces.push({ ...whole, [field]: items.slice(from, i) });
      from = i;
      size = 0;
    }
    size += length;
  }

  if (pieces.length === 0) return [whole];

  pieces.push({ ...whole, [field]: items.slice(from) });
  return pieces;
}
