import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { memoryShare, narrowUnitTasks, taskShare } from './machineShares.ts';

test('one instance leaves tasks and memory for the others', () => {
  expect(taskShare({ kernel: 20_000, cgroup: Number.POSITIVE_INFINITY })).toBe(5_000);
  expect(taskShare({ kernel: 20_000, cgroup: 2_995 })).toBe(1_497);
  expect([2 ** 30, 2 ** 33].map((total) => (total - memoryShare(total)) / 2 ** 20)).toEqual([256, 512]);
});

test.each([
  ['selfman-a.service', '100', 100],
  ['selfman-a.service', 'max', undefined],
  ['selfman-a.service', '20000', undefined],
  ['session-1.scope', '100', undefined],
])('the cgroup %s with the task limit %s is reported as %s', (name, limit, reported) => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-cgroup-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  mkdirSync(join(folder, name));
  writeFileSync(join(folder, name, 'pids.max'), `${limit}\n`);

  expect(narrowUnitTasks(join(folder, name))).toBe(reported);
});
