import { expect, test } from 'vitest';
import { spareTurnMs } from '../limits.ts';
import { SpareCopies } from './spareCopies.ts';

test('one cell at a time gets spare copies, and the next one when it asks no more', () => {
  const spareCopies = new SpareCopies();
  expect(spareCopies.claim({ cell: '1', bytes: 0 }, 0)).toBe(true);
  expect(spareCopies.claim({ cell: '2', bytes: 0 }, 500)).toBe(false);
  expect(spareCopies.claim({ cell: '1', bytes: 0 }, 500)).toBe(true);
  expect(spareCopies.claim({ cell: '2', bytes: 0 }, spareTurnMs)).toBe(false);
  expect(spareCopies.claim({ cell: '2', bytes: 0 }, 500 + spareTurnMs)).toBe(true);
  expect(spareCopies.claim({ cell: '1', bytes: 0 }, 500 + spareTurnMs)).toBe(false);
});

test('a large cell waits for its turn, so that it can be split before', () => {
  const spareCopies = new SpareCopies();
  const claim = (cell: string, bytes: number, nowMs: number): boolean => spareCopies.claim({ cell, bytes }, nowMs);
  for (let nowMs = 0; nowMs < 60_000; nowMs += 1_000) expect(claim('large', 600_000_000, nowMs)).toBe(false);
  expect(claim('small', 0, 59_500)).toBe(true);
  expect(claim('large', 600_000_000, 60_000)).toBe(false);
  expect(claim('large', 600_000_000, 61_500)).toBe(true);
});
