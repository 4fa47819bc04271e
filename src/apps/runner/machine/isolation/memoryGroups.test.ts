import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { MemoryGroups } from './memoryGroups.ts';

/** Returns a folder with the files of a cgroup. Tests must not move processes between the real ones. */
function cgroup(controllers: string, members: string): string {
  const path = mkdtempSync(join(tmpdir(), 'selfman-cgroup-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const files = { 'cgroup.controllers': controllers, 'cgroup.procs': members, 'memory.max': '4096' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), `${text}\n`);
  return path;
}

test('in a cgroup of its own the peer moves into a leaf, and each instance gets a limit', () => {
  const path = cgroup('cpu memory', String(process.pid));
  const group = MemoryGroups.open(path)!.create(1_024)!;
  const own = dirname(group.processesFile);
  const files = ['selfman-peer/cgroup.procs', 'selfman-peer/memory.max', 'cgroup.subtree_control'].map((name) =>
    join(path, name),
  );
  const texts = [...files, join(own, 'memory.max')].map((file) => readFileSync(file, 'utf8'));
  expect([texts, group.wasExceeded]).toEqual([[String(process.pid), '4096', '+memory', '1024'], false]);
  writeFileSync(join(own, 'memory.events'), 'oom 0\noom_kill 2\n');
  expect(group.wasExceeded).toBe(false);
  writeFileSync(join(own, 'memory.events'), 'oom 1\noom_kill 2\n');
  expect(group.wasExceeded).toBe(true);
});

test('a cgroup that others share, or one without a controller for memory or threads, is left alone', () => {
  expect(MemoryGroups.open(cgroup('memory', `${process.pid}\n0`))).toBeUndefined();
  expect(MemoryGroups.open(cgroup('cpu', String(process.pid)))).toBeUndefined();
});

test('without the memory controller, threads are limited all the same', () => {
  const group = MemoryGroups.open(cgroup('cpu pids', String(process.pid)))!.create(1_024)!;

  expect(readdirSync(dirname(group.processesFile))).toEqual(['pids.max']);
});
