import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { fullRange } from '../../base/index.ts';
import type { Batch } from '../index.ts';
import { meterOf } from './meter.ts';
import { RealStorage } from './storage.ts';

test('the pages of deleted rows are free, and the meter does not count them as used', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-meter-'));
  const opened = await RealStorage.open(folder, 1);
  if (!opened.ok) throw new Error(opened.error);
  const storage = opened.value;
  onTestFinished(() => storage.close().then(() => rmSync(folder, { recursive: true })));
  const commit = async (batch: Batch): Promise<void> => {
    await new Promise((resolve) => {
      storage.listen({ tell: resolve } as Parameters<RealStorage['listen']>[0]);
      storage.commit(batch);
    });
    storage.reveal();
  };
  const bytes = 2 ** 22;
  await commit({ clear: [], rows: [{ key: 'large', value: new Uint8Array(bytes) }] });
  expect(storage.freePageBytes).toBeLessThan(bytes / 10);
  await commit({ clear: [fullRange], rows: [] });
  expect(storage.freePageBytes).toBeGreaterThan(bytes);
  expect(meterOf(folder, { syncMs: 0, freePageBytes: Number.MAX_SAFE_INTEGER }).read().diskUsedBytes).toBe(0);
});
