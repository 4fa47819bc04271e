import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { firstIdAt, idAfter, idBefore, idOf, idPartMax, parseId, textOfId } from './streamId.ts';

const part = fc.oneof(
  fc.bigInt(0n, idPartMax),
  fc.constantFrom(0n, 255n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 53n + 1n, idPartMax),
);
const idAt = (n: bigint) => (n < 0n || n >> 128n > 0n ? undefined : idOf(n >> 64n, n & idPartMax));

test('ids survive their text, and compare and count as numbers of 128 bits', async () => {
  const property = fc.property(part, part, part, part, (ms, sequence, otherMs, otherSequence) => {
    const id = idOf(ms, sequence);
    const n = (ms << 64n) + sequence;
    expect(textOfId(id)).toBe(`${ms}-${sequence}`);
    expect(parseId(textOfId(id))).toBe(id);
    expect([idBefore(id), idAfter(id)]).toEqual([idAt(n - 1n), idAt(n + 1n)]);
    expect(id < idOf(otherMs, otherSequence)).toBe(n < (otherMs << 64n) + otherSequence);
  });
  await fc.assert(property, { seed: 1 });
});

test.each([0, 2 ** 32 - 1, 2 ** 32, 1_798_861_219_948])('the first id at %i ms has the sequence number 0', (timeMs) => {
  expect(textOfId(firstIdAt(timeMs))).toBe(`${timeMs}-0`);
});

test.each(['', '-', '1-', '-1', '1-2-3', '1.5', 'a', `${idPartMax + 1n}`, `1-${idPartMax + 1n}`])(
  '%j is no id',
  (text) => {
    expect(parseId(text)).toBeUndefined();
  },
);
