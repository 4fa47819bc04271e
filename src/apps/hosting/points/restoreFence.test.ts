import { expect, test } from 'vitest';
import { RestoreFence } from './restoreFence.ts';

const restoring = { isRestoring: true };
const ended = (lineage) => ({ restore: { lineage, outcome: { problem: '' } } });

/** Returns whether it is closed after each order. */
function closedAfter(...orders) {
  const fence = new RestoreFence();

  return orders.map(([record, spec]) => {
    fence.follow({ record, spec });
    return fence.isClosed;
  });
}

test('a database is closed from the hold of a restore to its end, but takes the last writes before (OPS-1)', () => {
  const earlier = ended('earlier');
  const records = [earlier, { ...earlier, hold: {} }, earlier, { restore: { lineage: 'new' } }, ended('new')];

  expect(closedAfter(...records.map((record) => [record, restoring]))).toEqual([false, true, true, true, false]);
});

test('a cancelled restore opens it, and another point does not close it', () => {
  expect(closedAfter([{ hold: {} }, restoring], [{}, {}], [{ hold: {} }, {}])).toEqual([true, false, false]);
});
