import { expect, test } from 'vitest';
import { pinnedLogBytesMax } from '../limits.ts';
import { CellLog } from './cellLog.ts';

const batch = new Uint8Array(8 * 1024 * 1024);

function logOf(entries: number): CellLog {
  const log = new CellLog(0);
  for (let index = 1; index <= entries; index++) log.append({ kind: 'batch', batch }, index);
  return log;
}

test('entries after a snapshot that is being fetched stay in memory', () => {
  const log = logOf(20);
  log.forget(15, 5);
  expect([log.first, log.end]).toEqual([6, 20]);
  log.forget(15);
  expect(log.first).toBe(16);
});

test('they stay only up to a limit, so that a slow fetch cannot fill the memory', () => {
  const log = logOf(pinnedLogBytesMax / batch.length + 20);
  log.forget(25, 5);
  expect(log.first).toBe(26);
  expect(log.bytes).toBeLessThan(pinnedLogBytesMax);
});
