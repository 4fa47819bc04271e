import { expect, onTestFinished, test, vi } from 'vitest';
import { BackupQueue } from './backupQueue.ts';
import { backupTurnMsMax } from './limits.ts';

test('steps take turns, an aborted one leaves the queue, and a hanging one holds up the next for one turn', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const queue = new BackupQueue();
  const { signal } = new AbortController();
  const leaving = new AbortController();
  const begun = [];

  void queue.run(signal, () => new Promise(() => begun.push('hanging')));
  const aborted = queue.run(leaving.signal, async () => begun.push('aborted'));
  const failed = queue.run(signal, () => Promise.reject(new Error('failed'))).catch(String);
  void queue.run(signal, async () => begun.push('last'));

  leaving.abort();
  await expect(aborted).rejects.toThrow('aborted');
  await vi.advanceTimersByTimeAsync(backupTurnMsMax - 1);
  expect(begun).toEqual(['hanging']);

  await vi.advanceTimersByTimeAsync(1);
  expect([begun, await failed]).toEqual([['hanging', 'last'], 'Error: failed']);
});
