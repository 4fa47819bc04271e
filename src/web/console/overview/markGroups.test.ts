import { expect, test } from 'vitest';
import { markGroups } from './markGroups.ts';

test('events share a mark until the gap after its first one has passed', () => {
  const groups = markGroups(
    [12, 0, 9, 10, 40].map((atMs) => ({ atMs })),
    10,
  );
  expect(groups.map((group) => group.map(({ atMs }) => atMs))).toEqual([[0, 9], [10, 12], [40]]);
});
