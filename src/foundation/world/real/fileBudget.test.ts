import { expect, test } from 'vitest';
import { fileBudget } from './fileBudget.ts';
import { filesReserved } from './limits.ts';

test.each([
  [128, 1],
  [512, 1],
  [1_024, 8],
  [1_048_576, 2],
])('with a limit of %i files, the connections of %i peers leave files for their disks', (limit, peers) => {
  const budget = fileBudget(limit, peers);
  if (!budget.ok) throw new Error(budget.error);
  const { clients, http, peers: links } = budget.value;
  expect(peers * (clients + http + 2 * links + filesReserved)).toBeLessThanOrEqual(limit);
  expect(Math.min(clients, http, links)).toBeGreaterThan(5);
});

test('a limit that is too low is named, with the way to raise it', () => {
  expect(fileBudget(64, 1)).toEqual({ ok: false, error: expect.stringMatching(/only 64 files.*ulimit -n/) });
});
