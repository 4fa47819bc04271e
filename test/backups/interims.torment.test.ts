import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FolderSystem, patience, shellApp } from '../volumes/copiedFolders/shellApp.ts';

const minuteMs = 60_000;
/** Linux writes dirty pages back within 35 s. */
const writebackMs = 40_000;

test('a changed volume is saved between the rounds, and an idle one is not (BACKUP-19)', {
  timeout: 900_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-interims-'));
  const clock = join(folder, 'clock');
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(clock, '0');
  vi.stubEnv('SKIPPED_CLOCK_FILE', clock);
  vi.stubEnv('NODE_OPTIONS', `--require=${join(import.meta.dirname, 'skippedClock.cjs')}`);

  const apps = await FolderSystem.of(1, 'jail', 'volume');
  const listing = async () => JSON.parse(await apps.selfman(['backups', '--json']));
  const interims = async () => (await listing()).snapshots.filter(({ interim }) => interim);
  const state = async () => (await listing()).parts.find(({ kind }) => kind === 'folder');
  const skip = async (minutes: number): Promise<void> => {
    writeFileSync(clock, String(Number(readFileSync(clock, 'utf8')) + minutes * minuteMs));
    await pause(5_000);
  };

  await apps.deployFiles(shellApp);
  await apps.untilServing();
  await apps.inside('echo first > data/file');
  writeFileSync(join(folder, 'policy.yaml'), `backup: { repository: ${join(folder, 'restic')} }`);
  await apps.selfman(['policy', 'set', join(folder, 'policy.yaml')]);
  await apps.selfman(['backups', 'now']);
  const { fullMs, check } = await state();

  // Reads and the end of the last backup leave no writes.
  await apps.inside('cat data/file');
  await pause(writebackMs);
  for (const minutes of [11, 60]) await skip(minutes);
  expect(await interims()).toEqual([]);
  expect((await state()).savedMs).toBeGreaterThan(fullMs + writebackMs);

  await apps.inside('echo second > data/file');
  await expect.poll(interims, patience).toHaveLength(1);

  await apps.inside('echo third > data/file; sync data/file');
  const writtenMs = Date.now();
  for (const minutes of [2, 2]) await skip(minutes);
  expect(await interims()).toHaveLength(1);
  expect((await state()).savedMs).toBeLessThan(writtenMs);

  await skip(6);
  await expect.poll(interims, patience).toHaveLength(2);
  await expect.poll(async () => (await state()).savedMs, patience).toBeGreaterThan(writtenMs);

  // They take nothing from the budget of test restores.
  expect(await state()).toMatchObject({ fullMs, check, trial: 'done' });
  expect(await apps.selfman(['backups'])).toMatch(/folder shop.web .* 1 min\n.*interim/s);

  await apps.selfman(['backups', 'restore', '--folder', 'shop.web', '--to', join(folder, 'files')]);
  expect(readFileSync(join(folder, 'files/file'), 'utf8')).toBe('third\n');
});
