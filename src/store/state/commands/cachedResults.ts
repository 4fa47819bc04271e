import { type Bytes, encode, encodeLasting } from '../../../foundation/base/index.ts';
import { type Answer, operationResult } from '../../command/index.ts';
import { largeResultBytesMax, resultBytesMax } from '../limits.ts';

/** Common results, encoded once. */
export const unknownSession = encode(operationResult, { kind: 'unknownSession' });
export const forgotten = encode(operationResult, { kind: 'forgotten' });
export const early = encode(operationResult, { kind: 'early' });
export const locked = encode(operationResult, { kind: 'locked' });
export const fenced = encode(operationResult, { kind: 'fenced' });
export const malformed = doneBytes({ kind: 'error', problem: 'malformed', text: 'the command cannot be read' });
export const done = doneBytes({ kind: 'ok', version: 0 });
export const refusedSession = doneBytes({
  kind: 'error',
  problem: 'sessionRefused',
  text: 'the session cannot be opened: there are too many',
});

/** A result that is stored with its session. */
export function keptBytes(answer: Answer, mayBeLarge: boolean): Bytes {
  return fitting(encodeLasting(operationResult, { kind: 'done', answer }), mayBeLarge);
}

export function doneBytes(answer: Answer, mayBeLarge = false): Bytes {
  return fitting(encode(operationResult, { kind: 'done', answer }), mayBeLarge);
}

/** The error texts of many refused commands, together with the other answers, can exceed the size of a message. */
function fitting(result: Bytes, mayBeLarge: boolean): Bytes {
  if (result.length <= (mayBeLarge ? largeResultBytesMax : resultBytesMax)) return result;
  const text = 'all was done that was not refused, and the answers are more than fit one reply: ask for less at once';
  return encodeLasting(operationResult, { kind: 'done', answer: { kind: 'error', problem: 'tooLarge', text } });
}
