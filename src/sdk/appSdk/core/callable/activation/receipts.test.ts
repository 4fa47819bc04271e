import { expect, test } from 'vitest';
import { receiptMs } from '../limits.ts';
import { Receipts } from './receipts.ts';

const outcome = { kind: 'returned', text: '1' };

test('one slow call of a caller does not make its receipts pile up', () => {
  const receipts = new Receipts([]);
  for (let tag = 2; tag < 1_000; tag++) receipts.add('web', { tag, slot: 1 + (tag % 4), floor: 1 }, outcome, 0);

  const stored = receipts.prune(0);
  expect(stored[0].receipts).toHaveLength(4);

  const loaded = new Receipts(stored);
  expect(loaded.find('web', { tag: 999, slot: 4 })).toMatchObject({ outcome });
  expect(loaded.find('web', { tag: 995, slot: 4 })).toBe('over');
  expect(loaded.find('web', { tag: 1, slot: 0 })).toBeUndefined();
});

test('receipts end below the floor of their caller, and when it has been silent for long', () => {
  const receipts = new Receipts([]);
  receipts.add('web', { tag: 1, slot: 0, floor: 1 }, outcome, 0);
  receipts.add('web', { tag: 2, slot: 1, floor: 2 }, outcome, 0);

  expect(receipts.prune(receiptMs)).toMatchObject([{ receipts: [{ tag: 2 }] }]);
  expect(receipts.find('web', { tag: 1, slot: 0 })).toBe('over');
  expect(receipts.prune(receiptMs + 1)).toEqual([]);
});
