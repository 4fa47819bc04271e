import { expect, test } from 'vitest';
import { AppTown } from '../../../test/appTown.ts';
import type { Job } from '../app.ts';
import { jobStatusesOf } from './jobStatus.ts';
import { lastDue, minuteText, parseSchedule } from './schedule.ts';

const nightly: Job = {
  ...{ name: 'nightly', command: 'node report.js', schedule: '*/5 * * * *', uses: [], environment: {}, secrets: [] },
  memoryBytes: 0,
};

test('a job runs once each time, also when another peer becomes the manager, or the one that runs it dies', () => {
  const town = new AppTown('abc', { runMs: 30_000 });
  town.deploy({ jobs: [nightly] });
  for (let i = 0; i < 40; i++) {
    town.run(30);
    town.takeOver();
  }
  expect(town.stage.violations).toEqual([]);
  expect(town.stage.runs).toHaveLength(4);
  const { peer } = town.placed.runs.at(-1)!;
  town.run(295, () => {
    if (town.placed.runs.at(-1)?.state === 'begun') town.kill(town.placed.runs.at(-1)!.peer);
  });
  expect(peer).not.toBe('');
  expect([town.placed.runs.at(-1)?.state, town.stage.runs.length]).toEqual(['lost', 5]);
});

test('nothing is written while a run goes on', () => {
  const town = new AppTown('abc', { runMs: 30_000 });
  town.deploy({ prepare: 'migrate' });
  town.run(3);
  const before = town.changes.length;
  town.run(10);
  expect(town.changes.length).toBe(before);
});

test('a run is left out while the one before has not ended', () => {
  const town = new AppTown('abc', { runMs: 700_000 });
  town.deploy({ jobs: [nightly] });
  town.run(1_500);
  expect(town.stage.runs).toHaveLength(2);
});

test('a job whose run does not end is stuck, and keeps the time of its last success', () => {
  const town = new AppTown('abc', { runMs: 10 ** 9 });
  town.deploy({ jobs: [nightly] });
  town.run(300);
  const [run] = town.placed.runs;
  expect(jobStatusesOf(town.app, town.placed)).toEqual([{ app: 'shop', name: 'nightly', hasFailed: false }]);
  const earlier = Array.from({ length: 40 }, (_, i) => {
    return { ...run!, id: `nightly@${i}`, atMs: i + 1, state: i === 0 ? 'done' : 'failed' } as const;
  });
  town.placed = { ...town.placed, runs: [...earlier, run!] };
  town.run(900);
  const stuck = { id: run!.id, sinceMs: run!.atMs, skipped: 3 };
  expect(jobStatusesOf(town.app, town.placed)).toMatchObject([{ succeededAtMs: 1, hasFailed: true, stuck }]);
});

test('a run that takes long is remembered, however many others end meanwhile', () => {
  const town = new AppTown('abc', { runMs: 2_700_000 });
  town.deploy({ prepare: 'migrate' });
  town.run(3);
  const ended = Array.from({ length: 40 }, (_, i) => ({
    ...town.placed.runs[0]!,
    id: `tick@${i}`,
    state: 'done' as const,
  }));
  town.placed = { ...town.placed, runs: [...town.placed.runs, ...ended] };
  town.app = { ...town.app, releases: town.app.releases.map((one) => ({ ...one, jobs: [nightly] })) };
  town.run(1_000);
  expect(town.stage.violations).toEqual([]);
  expect(town.placed.runs.map(({ id }) => id)).toContain('prepare@v1');
});

test('the last run of a job that is seldom due is remembered, however many others end meanwhile', () => {
  const town = new AppTown('abc');
  town.deploy({ jobs: [nightly, { ...nightly, name: 'yearly', schedule: '0 0 1 1 *' }] });
  town.run(400);
  const [run] = town.placed.runs;
  const ended = ['yearly@1', 'yearly@2', ...Array.from({ length: 40 }, (_, i) => `nightly@${i}`)];
  town.placed = { ...town.placed, runs: ended.map((id) => ({ ...run!, id, state: 'failed' })) };
  town.run(400);
  expect(town.placed.runs.map(({ id }) => id).filter((id) => id.startsWith('yearly'))).toEqual(['yearly@2']);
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

test.each(['', '* * * *', '60 * * * *', '* * * * someday', '*/0 * * * *', '5-1 * * * *', '1.5 * * * *', '* * 0 * *'])(
  '%j is no schedule',
  (text) => {
    expect(parseSchedule(text).ok).toBe(false);
  },
);

test('dates are those of the calendar', () => {
  for (let ms = at('1999-12-30T23:59Z'); ms < at('2104-03-02T00:00Z'); ms += 86_400_000 * 7 + 3_660_000)
    expect(minuteText(ms)).toBe(`${new Date(ms).toISOString().slice(0, 16)}Z`);
});
