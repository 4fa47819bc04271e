import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import { CachedReport } from './cachedReport.ts';

/** A cache of numbered reports. Making one takes `tookMs`. */
function reports(tookMs: number): CachedReport {
  let made = 0;
  return new CachedReport(async () => {
    const version = String(++made);
    await pause(tookMs);
    return { version } as StatusReport;
  });
}

test('requests during and shortly after the making of a report share it, and a change clears it', async () => {
  const shared = reports(50);
  const configured = await Promise.all([shared.get(), shared.get()]);
  expect([...configured, await shared.get()].map(({ version }) => version)).toEqual(['1', '1', '1']);
  shared.clear();
  expect((await shared.get()).version).toBe('2');
  await pause(1_100);
  expect((await shared.get()).version).toBe('3');
});

test('a failed report is not cached', async () => {
  let isStarting = true;
  const shared = new CachedReport(async () => {
    if (isStarting) throw new Error('the peer is starting');
    return { version: '1' } as StatusReport;
  });
  await expect(shared.get()).rejects.toThrow('the peer is starting');
  isStarting = false;
  expect((await shared.get()).version).toBe('1');
});

test('the report of a peer that has not joined yet is not cached', async () => {
  let systemId = '';
  const shared = new CachedReport(async () => {
    await pause(50);
    return { systemId } as StatusReport;
  });
  expect((await shared.get()).systemId).toBe('');
  systemId = '5e1f';
  expect((await shared.get()).systemId).toBe('5e1f');
});
