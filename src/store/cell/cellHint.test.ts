import { expect, test } from 'vitest';
import type { CellConfig } from './cellConfig.ts';
import { hintVersion } from './cellHint.ts';

const members = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:1` }));
const config: CellConfig = { cell: '1', epoch: 2, from: '', to: undefined, members, degrees: [] };

test('hints are ordered by epoch, then by ballot, then by the changes of one leader', () => {
  const versions = [
    hintVersion(config, { n: 7, member: 'c' }, 255),
    hintVersion(config, { n: 8, member: 'a' }, 0),
    hintVersion(config, { n: 8, member: 'a' }, 1),
    hintVersion(config, { n: 9, member: 'a' }, 0),
    hintVersion({ ...config, epoch: 3 }, { n: 1, member: 'a' }, 0),
  ];
  expect(versions).toEqual([...versions].sort((a, b) => a - b));
});

test('hints of two leaders with the same ballot number are ordered like their ballots', () => {
  const first = hintVersion(config, { n: 8, member: 'a' }, 0);
  const second = hintVersion(config, { n: 8, member: 'c' }, 0);
  expect(second).toBeGreaterThan(first);
});

test('the same ballot in the next epoch gives another hint to peers that compare only 32 bits', () => {
  const seen = [2, 3, 4, 9, 15, 16].map(
    (epoch) => hintVersion({ ...config, epoch }, { n: 1, member: 'a' }, 0) % 2 ** 32,
  );
  expect(new Set(seen).size).toBe(seen.length);
  const last = hintVersion({ ...config, epoch: 15 }, { n: 2 ** 20, member: 'c' }, 1_000);
  expect(last).toBeLessThan(hintVersion({ ...config, epoch: 16 }, { n: 1, member: 'a' }, 0));
});
