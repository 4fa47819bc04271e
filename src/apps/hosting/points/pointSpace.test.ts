import { expect, test } from 'vitest';
import { localBaseKeptMs } from './limits.ts';
import { surplusBaseOf, surplusOf } from './pointSpace.ts';

const mebibyte = 2 ** 20;
const spaceWith = (free, keepsProtected = false) => ({
  freeBytes: free * mebibyte,
  totalBytes: 100_000 * mebibyte,
  keepsProtected,
});

test.each([
  ['nothing goes while there is room', 5_000, [500, 500], false, undefined],
  ['the ordinary point goes if that ends the shortage', 1_000, [500, 500], false, 'ordinary'],
  ['it stays if another program has filled the disk', 1_000, [500, 1], false, undefined],
  ['it goes if it takes more than its share', 50_000, [500, 30_000], false, 'ordinary'],
  ['the ordinary point goes before the protected one', 300, [500, 1], false, 'ordinary'],
  ['the protected point goes before writes fail', 300, [500], false, 'protected'],
  ['it stays while an operation may need it', 300, [500], true, undefined],
  ['it stays if writes would fail all the same', 300, [5], false, undefined],
])('POINT-3: %s', (_, free, sizes, keepsProtected, surplus) => {
  const kept = sizes.map((size, i) => ({ id: ['protected', 'ordinary'][i], bytes: size * mebibyte, isProtected: !i }));

  expect(surplusOf(kept, spaceWith(free, keepsProtected))?.id).toBe(surplus);
});

const baseWith = (id, more = {}) => ({ id, bytes: 500 * mebibyte, toMs: 0, ...more });
const current = baseWith('current', { isCurrent: true });

test('an old base backup goes unless a point needs it', () => {
  const bases = [baseWith('needed', { hasPoints: true }), baseWith('old'), baseWith('last'), current];

  expect(surplusBaseOf(bases, spaceWith(50_000), 1)?.id).toBe('old');
  expect(surplusBaseOf(bases.toSpliced(1, 1), spaceWith(50_000), 1)).toBeUndefined();
  expect(surplusBaseOf(bases.toSpliced(1, 1), spaceWith(50_000), localBaseKeptMs + 1)?.id).toBe('last');
});

test('the current base backup goes only when writes are about to fail', () => {
  expect(surplusBaseOf([current], spaceWith(1_000), 1)).toBeUndefined();
  expect(surplusBaseOf([current], spaceWith(300), 1)).toBe(current);
});
