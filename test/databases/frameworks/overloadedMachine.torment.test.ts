import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { DataSystem, databaseApp } from '../../../bench/hosting/data/dataSystem.mjs';

const apps = new DataSystem();
const loops: ReturnType<typeof spawn>[] = [];
const loopCount = 20;
const loopSecondsMax = 600;
const patience = { timeout: 120_000, interval: 2_000 };
const allCores = /Cpus_allowed_list:\s*(\S+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1]!;

/** The processes that the test starts inherit these cores. */
function pinTo(cores: string): void {
  execFileSync('taskset', ['--all-tasks', '--pid', '--cpu-list', cores, String(process.pid)]);
}

function firstTwoCores(): string {
  const [, first, separator, next = first] = /^(\d+)(?:([-,])(\d+))?/.exec(allCores)!;
  return `${first},${separator === '-' ? Number(first) + 1 : next}`;
}

/** Returns how long the first peer has run, and how long it has waited for a core. */
function schedulerTimes(): { readonly ranNs: number; readonly waitedNs: number } {
  const [ranNs, waitedNs] = readFileSync(`/proc/${apps.running[0].process.pid}/schedstat`, 'utf8').split(' ');
  return { ranNs: Number(ranNs), waitedNs: Number(waitedNs) };
}

beforeAll(async () => {
  pinTo(firstTwoCores());
  await apps.start();

  // The loops share the session of the peers. In another one, Linux's autogroup would count all of them as one.
  const script = `while ((SECONDS < ${loopSecondsMax})) && kill -0 $PPID; do :; done`;
  for (let i = 0; i < loopCount; i++) loops.push(spawn('bash', ['-c', script], { stdio: 'ignore' }));
});

afterAll(async () => {
  for (const loop of loops) loop.kill();
  pinTo(allCores);
  await apps.stop();
});

test('beside 20 busy loops, a deployment with a database succeeds at the first try', async () => {
  const before = schedulerTimes();
  const file = `${databaseApp['selfman.yaml']}release: psql -c 'create table orders (n int)'\n`;
  expect(await apps.deployFiles({ ...databaseApp, 'selfman.yaml': file })).toContain('v1 is live');

  const after = schedulerTimes();
  expect(after.waitedNs - before.waitedNs).toBeGreaterThan(2 * (after.ranNs - before.ranNs));
  expect(await apps.selfman(['run', 'shop', '--', 'psql', '-Atc', 'select count(*) from orders'])).toBe('0\n');
});

test('status names the overloaded machine', async () => {
  const status = (...options: string[]): Promise<string> => apps.selfman(['status', ...options]);
  const conditionIds = async () => JSON.parse(await status('--json')).health.conditions.map(({ id }) => id);

  await expect.poll(conditionIds, patience).toContain('overload/a');
  await expect.poll(() => status(), patience).toContain('The machine of peer a is overloaded');
});
