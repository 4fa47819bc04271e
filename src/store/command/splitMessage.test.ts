import { expect, test } from 'vitest';
import { encode } from '../../foundation/base/index.ts';
import { messageBytesMax } from '../../foundation/world/index.ts';
import { answerBytesMax } from '../state/limits.ts';
import { accessMessage } from './requestMessages.ts';
import { splitMessage } from './splitMessage.ts';

function answersOf(lengths: readonly number[]) {
  const answers = lengths.map((length, id) => ({ id, result: new Uint8Array(length) }));
  return { kind: 'answers', cell: '1', reader: 'r', index: 1, answers } as const;
}

test('large answers are split into messages that fit, and none is lost', () => {
  const lengths = [answerBytesMax, 10, 3_000_000, 3_000_000, answerBytesMax, answerBytesMax, 5];
  const pieces = splitMessage(answersOf(lengths));
  expect(pieces.length).toBeGreaterThan(1);
  for (const piece of pieces) expect(encode(accessMessage, piece).length).toBeLessThan(messageBytesMax);
  const ids = pieces.flatMap((piece) => (piece.kind === 'answers' ? piece.answers.map(({ id }) => id) : []));
  expect(ids).toEqual(lengths.map((_, id) => id));
});

test('a message that fits is not split', () => {
  const message = answersOf([1, 2, 3]);
  expect(splitMessage(message)).toEqual([message]);
  expect(splitMessage(message)[0]).toBe(message);
});
