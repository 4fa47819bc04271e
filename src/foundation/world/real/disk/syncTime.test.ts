import { access } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { syncSampleMs, syncSamplesKept } from '../limits.ts';
import { SyncTime } from './syncTime.ts';

async function measured(write: () => Promise<void>): Promise<number> {
  const time = new SyncTime();
  for (let i = 0; i < syncSamplesKept / 2; i++) {
    await time.measure(write);
    await setTimeout(syncSampleMs + 5);
  }
  return time.ms;
}

test('a write that waits for a busy thread counts for less than one that waits as long for the disk', async () => {
  const waitMs = 100;
  const busy = await measured(async () => {
    const done = access(import.meta.filename);
    await Promise.resolve();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
    await done;
  });
  expect(2 * busy).toBeLessThan(await measured(() => setTimeout(waitMs)));
});
