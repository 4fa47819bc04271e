import { expect, test } from 'vitest';
import { deliveriesMax } from '../limits.ts';
import { SnapshotLimiter } from './snapshotLimiter.ts';

test('a peer that needs many snapshots gets a few at a time, and does not delay other peers', () => {
  const snapshotLimiter = new SnapshotLimiter();
  for (let i = 0; i < deliveriesMax; i++) expect(snapshotLimiter.begin('b')).toBe(true);
  expect(snapshotLimiter.begin('b')).toBe(false);
  expect(snapshotLimiter.begin('c')).toBe(true);
  snapshotLimiter.end('b');
  expect(snapshotLimiter.begin('b')).toBe(true);
  expect(snapshotLimiter.begin('b')).toBe(false);
});
