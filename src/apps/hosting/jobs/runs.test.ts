import { expect, test } from 'vitest';
import { AppCluster, web } from '../../../../test/fixtures/rigs/appCluster.ts';
import { minuteText } from '../../../foundation/base/index.ts';
import type { Job } from '../app.ts';
import { jobStatusesOf } from './jobStatus.ts';
import { awaitsFolder } from './keeper.ts';
import { withCancelledRuns } from './runRequests.ts';
import { placeRuns } from './runs.ts';
import { lastDue, parseSchedule } from './schedule.ts';

const nightly: Job = {
  name: 'nightly',
  command: 'node report.js',
  schedule: '*/5 * * * *',
  uses: [],
  environment: {},
  secrets: [],
  memoryBytes: 0,
};

test('a job runs once each time, also when another peer becomes the manager, or the one that runs it dies', () => {
  const cluster = new AppCluster('abc', { runMs: 30_000 });
  cluster.deploy({ jobs: [nightly] });
  for (let i = 0; i < 40; i++) {
    cluster.run(30);
    cluster.takeOver();
  }
  expect(cluster.stage.violations).toEqual([]);
  expect(cluster.stage.runs).toHaveLength(4);
  const { peer } = cluster.placed.runs.at(-1)!;
  cluster.run(295, () => {
    if (cluster.placed.runs.at(-1)?.state === 'begun') cluster.kill(cluster.placed.runs.at(-1)!.peer);
  });
  expect(peer).not.toBe('');
  expect([cluster.placed.runs.at(-1)?.state, cluster.stage.runs.length]).toEqual(['lost', 5]);
});

test('BUSY-4: the time of slow commands does not count towards giving up a run', () => {
  const cluster = new AppCluster('abc', { runMs: 300_000 });
  cluster.deploy({ prepare: 'migrate' });
  cluster.run(5);
  cluster.suspect(cluster.placed.runs[0].peer, true);

  cluster.run(60, () => void (cluster.busyMs += 990));
  expect(cluster.placed.runs[0].state).toBe('begun');
  cluster.run(20);
  expect(cluster.placed.runs[0].state).toBe('lost');
});

test('OPS-3: a release command begins only after that of the release before has ended', () => {
  const cluster = new AppCluster('abc', { runMs: 30_000 });
  cluster.deploy({ prepare: 'migrate' });
  cluster.run(5);
  cluster.deploy({ prepare: 'migrate' });

  cluster.run(20);
  expect(cluster.placed.runs.map(({ state }) => state)).toEqual(['begun']);
  cluster.run(15);
  expect(cluster.placed.runs.map(({ state }) => state)).toEqual(['done', 'begun']);
});

test('OPS-3: a run of a peer that has restarted is lost only after its stop timeout', () => {
  const cluster = new AppCluster('abc', { runMs: 300_000 });
  cluster.deploy({ prepare: 'migrate', services: [{ ...web, stopMs: 10_000 }] });
  cluster.run(5);

  cluster.amend = (_, report) => ({ ...report, life: 'next' });
  cluster.run(8);
  expect(cluster.placed.runs[0].state).toBe('begun');
  cluster.run(4);
  expect(cluster.placed.runs[0].state).toBe('lost');
});

test('nothing is written while a run goes on', () => {
  const cluster = new AppCluster('abc', { runMs: 30_000 });
  cluster.deploy({ prepare: 'migrate' });
  cluster.run(3);
  const before = cluster.changes.length;
  cluster.run(10);
  expect(cluster.changes.length).toBe(before);
});

test('a run is left out while the one before has not ended', () => {
  const cluster = new AppCluster('abc', { runMs: 700_000 });
  cluster.deploy({ jobs: [nightly] });
  cluster.run(1_500);
  expect(cluster.stage.runs).toHaveLength(2);
});

test('a job whose run does not end is stuck, and keeps the time of its last success', () => {
  const cluster = new AppCluster('abc', { runMs: 10 ** 9 });
  cluster.deploy({ jobs: [nightly] });
  cluster.run(300);
  const [run] = cluster.placed.runs;
  expect(jobStatusesOf(cluster.app, cluster.placed)).toEqual([{ app: 'shop', name: 'nightly', hasFailed: false }]);
  const earlier = Array.from({ length: 40 }, (_, i) => {
    return { ...run!, id: `nightly@${i}`, atMs: i + 1, state: i === 0 ? 'done' : 'failed' } as const;
  });
  cluster.placed = { ...cluster.placed, runs: [...earlier, run!] };
  cluster.run(900);
  const stuck = { id: run!.id, sinceMs: run!.atMs, skipped: 3 };
  expect(jobStatusesOf(cluster.app, cluster.placed)).toMatchObject([{ succeededAtMs: 1, hasFailed: true, stuck }]);
});

test.each([70, 90, 110])('a run that a migration of %i s has delayed until the next is due is not stuck', (seconds) => {
  const cluster = new AppCluster('abc', { runMs: 1_000 * seconds });
  cluster.deploy({ prepare: 'migrate', jobs: [{ ...nightly, schedule: '* * * * *' }] });
  const isStuck = () => jobStatusesOf(cluster.app, cluster.placed)[0].stuck !== undefined;

  cluster.run(seconds + 45);
  expect([cluster.stage.runs.length, isStuck()]).toEqual([2, false]);
});

test('a run that takes long is remembered, however many others end meanwhile', () => {
  const cluster = new AppCluster('abc', { runMs: 2_700_000 });
  cluster.deploy({ prepare: 'migrate' });
  cluster.run(3);
  const ended = Array.from({ length: 40 }, (_, i) => ({
    ...cluster.placed.runs[0]!,
    id: `tick@${i}`,
    state: 'done' as const,
  }));
  cluster.placed = { ...cluster.placed, runs: [...cluster.placed.runs, ...ended] };
  cluster.app = { ...cluster.app, releases: cluster.app.releases.map((one) => ({ ...one, jobs: [nightly] })) };
  cluster.run(1_000);
  expect(cluster.stage.violations).toEqual([]);
  expect(cluster.placed.runs.map(({ id }) => id)).toContain('prepare@v1');
});

test('the last run of a job that is seldom due is remembered, however many others end meanwhile', () => {
  const cluster = new AppCluster('abc');
  cluster.deploy({ jobs: [nightly, { ...nightly, name: 'yearly', schedule: '0 0 1 1 *' }] });
  cluster.run(400);
  const [run] = cluster.placed.runs;
  const ended = ['yearly@1', 'yearly@2', 'yearly@3', ...Array.from({ length: 40 }, (_, i) => `nightly@${i}`)];
  const runs = ended.map((id) => ({ ...run!, id, state: 'failed' }));
  runs[2] = { ...runs[2], problem: 'ann cancelled it', cancellation: 'ann cancelled it' };
  cluster.placed = { ...cluster.placed, runs };

  cluster.run(400);

  const kept = cluster.placed.runs.map(({ id }) => id).filter((id) => id.startsWith('yearly'));
  expect(kept).toEqual(['yearly@2', 'yearly@3']);
});

const at = (text: string): number => Date.parse(text);

test.each([
  ['0 3 * * *', '2026-12-21T03:00Z'],
  ['*/15 9-17 * * mon-fri', '2026-12-21T17:45Z'],
  ['30 4 1,15 * 5', '2026-12-18T04:30Z'],
  ['0 0 29 feb *', '2024-02-29T00:00Z'],
  ['1 1 1-7 * */7', '2026-12-06T01:01Z'],
  ['0 0 1-31 * mon', '2026-12-22T00:00Z'],
  ['0 0 */2 * fri', '2026-12-11T00:00Z'],
  ['0 0 * * sat-sun', '2026-12-20T00:00Z'],
  ['@annually', '2026-01-01T00:00Z'],
  ['@daily', '2026-12-22T00:00Z'],
  ['5/20 * * * 7', '2026-12-20T23:45Z'],
])('%s was last due at %s', (text, expected) => {
  const schedule = parseSchedule(text);
  const due = schedule.ok ? lastDue(schedule.value, at('2023-01-01T00:00Z'), at('2026-12-22T01:00Z')) : undefined;
  expect(minuteText(due ?? 0)).toBe(expected);
});

test.each([
  '',
  '* * * *',
  '60 * * * *',
  '* * * * someday',
  '*/0 * * * *',
  '5-1 * * * *',
  '1-5-9 * * * *',
  '1.5 * * * *',
  '* * 0 * *',
])('%j is no schedule', (text) => {
  expect(parseSchedule(text).ok).toBe(false);
});

test('dates are those of the calendar', () => {
  for (let ms = at('1999-12-30T23:59Z'); ms < at('2104-03-02T00:00Z'); ms += 86_400_000 * 7 + 3_660_000)
    expect(minuteText(ms)).toBe(`${new Date(ms).toISOString().slice(0, 16)}Z`);
});

test('a job follows its folder until that has arrived, and fails if it stays unavailable', () => {
  const cluster = new AppCluster('a');
  cluster.deploy({ jobs: [nightly], services: [{ ...web, keep: 'data', instances: { min: 1, max: 1 } }] });
  cluster.run(20);

  const { app } = cluster;
  const hostOf = (peer, role) => ({ peer, hasRoom: true, instances: [], folders: { 'shop.web': role } });
  const decide = (placed, hosts, laterMs) =>
    placeRuns({ app, placed, hosts, wallMs: cluster.nowMs + laterMs, ageMs: () => laterMs - 300_000, goneMs: () => 0 });
  const without = [hostOf('b', 'current')];
  const returned = [hostOf('a', 'primary'), ...without];

  const placed = decide(cluster.placed, without, 300_000);
  expect(awaitsFolder('shop', placed.runs[0], without)).toBe(true);

  const [moved] = decide(placed, returned, 301_000).runs;
  expect([moved.peer, awaitsFolder('shop', moved, returned)]).toEqual(['a', false]);
  expect(decide(placed, without, 7_200_000).runs[0].problem).toBe('the folder of web was unavailable');

  const cancelled = withCancelledRuns(placed, 'ann cancelled it', () => true);
  expect(decide(cancelled, without, 301_000).runs[0].problem).toBe('ann cancelled it');
});
