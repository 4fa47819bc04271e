import { expect, test } from 'vitest';
import { type Process, parentsFirst } from './processTable.ts';

test('processes are sorted by their ancestry, also after their IDs have wrapped around', () => {
  const parents = { 1: 0, 5: 7, 7: 900, 900: 1 };
  const all = Object.entries(parents).map(([pid, parent]) => ({ pid: Number(pid), parent }) as Process);

  expect(parentsFirst([5, 7, 900], all)).toEqual([900, 7, 5]);
});
