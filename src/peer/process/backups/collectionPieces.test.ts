import { expect, test } from 'vitest';
import { pieceBytesGoal } from '../../../management/backup/index.ts';
import type { Element } from '../../../store/command/index.ts';
import { backupElementsMax } from '../core/limits.ts';
import { collectionRecords } from './collectionPieces.ts';

const list = { key: 'steps', of: 'list', expiresAtMs: undefined } as const;

/** Pages of `size` elements. Reading the next page overwrites the values of the previous one, as in the engine. */
function* pagesOf(count: number, bytes: number, size: number): Generator<Element[]> {
  for (let at = 0; at < count; at += size) {
    const length = Math.min(size, count - at);
    const page = Array.from({ length }, (_, i) => ({ name: '', value: new Uint8Array(bytes).fill((at + i) % 251) }));
    yield page;
    for (const { value } of page) value.fill(255);
  }
}

/** The index and the first bytes of the elements of each record, copied before the next record is requested. */
function cut(count: number, bytes: number, size: number): readonly [at: number, firsts: readonly number[]][] {
  return Array.from(collectionRecords(list, pagesOf(count, bytes, size)), (piece) => {
    if (piece.kind !== 'elements') throw new Error('there is nothing but elements');
    return [piece.at, piece.elements.map(({ value }) => value[0]!)];
  });
}

test.each([
  ['many small elements', 2_500, 10, 3],
  ['large elements', 50, pieceBytesGoal / 4, 13],
  ['elements larger than a record', 3, pieceBytesGoal * 2, 3],
])('%s are divided into the same records, whatever the size of the pages', (_, count, bytes, pieces) => {
  const whole = cut(count, bytes, backupElementsMax);
  expect(whole).toHaveLength(pieces);
  expect(whole.flatMap(([, firsts]) => firsts)).toEqual(Array.from({ length: count }, (_, i) => i % 251));
  for (const size of [1, 7, 999]) expect(cut(count, bytes, size)).toEqual(whole);
});
