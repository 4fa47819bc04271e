import { expect, test } from 'vitest';
import { SortedMap } from './sortedMap.ts';

test('floor finds the highest key that is not above another, across all chunks', () => {
  const map = new SortedMap();
  const keyOf = (number) => String(number).padStart(5, '0');
  expect(map.floor('a')).toBeUndefined();

  for (let i = 2; i <= 4_000; i += 2) map.set(keyOf(i), i);

  expect(map.floor(keyOf(1))).toBeUndefined();
  for (let i = 2; i <= 4_001; i++) expect(map.floor(keyOf(i))).toEqual([keyOf(i - (i % 2)), i - (i % 2)]);
});
