import { expect, onTestFinished, test, vi } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { lockMs } from './limits.ts';
import { withRestoreLock } from './restoreLock.ts';

const subject = { store: 'shop.cache', app: 'shop' };

test('one restore runs at a time, and may not write once its lock could have expired', async () => {
  const { records, close } = await openedRecords();
  onTestFinished(close);
  await expect.poll(async () => (await records.put(systemRecords.auditCount, 1)).ok).toBe(true);

  await withRestoreLock(records, subject, async (requireLock) => {
    await expect(withRestoreLock(records, subject, async () => {})).rejects.toThrow('shop.cache is being restored');
    requireLock();

    const laterMs = performance.now() + lockMs;
    const clock = vi.spyOn(performance, 'now').mockReturnValueOnce(laterMs);
    expect(requireLock).toThrow('cut off');
    clock.mockRestore();
  });

  await withRestoreLock(records, subject, async (requireLock) => requireLock());
});
