import { expect, onTestFinished, test, vi } from 'vitest';
import { planReportOf } from './pointReports.ts';
import { planOfTime } from './timePlan.ts';

const hourMs = 3_600_000;
const services = ['busy', 'idle'].map((name) => ({ name, keep: 'data', domains: [], instances: 1 }));
const releases = [
  { number: 1, atMs: 0, wasLive: true, services },
  { number: 2, atMs: 5 * hourMs, services },
];
const app = { name: 'shop', live: 1, releases, rollout: null };
const sets = services.map(({ name }) => ({ kind: 'volume', name: `shop.${name}`, id: name, primary: 'a' }));

/** `hours`: those of the backups of each volume. */
async function planFor(wantedHour, hours, { idle, points, ...changes } = {}) {
  const snapshots = Object.entries(hours).flatMap(([data, all]) =>
    all.map((hour) => ({
      kind: 'folder',
      id: `${data}@${hour}`,
      name: `shop.${data}`,
      data,
      toMs: hour * hourMs,
      sequence: hour,
    })),
  );
  const reports = new Map([['a', { volumes: { idle: { repository: idle } } }]]);
  const input = { name: 'shop', app: { ...app, ...changes }, sets, reports, points };

  return (await planOfTime(wantedHour * hourMs, input, async () => ({ snapshots }))).value;
}

const backupsIn = ({ parts }) => parts.map(({ snapshot }) => snapshot);

test('a volume without changes does not take the other data back to its last backup', async () => {
  const plan = await planFor(12, { busy: [1, 11], idle: [1] }, { idle: { sequence: 1, savedMs: 13 * hourMs } });

  expect(plan.atMs).toBe(11 * hourMs);
  expect(backupsIn(plan)).toEqual(['busy@11', 'idle@1']);
  expect(planReportOf(app, plan).lines.join()).not.toContain('Warning');
});

test('no volume takes a backup from before the moment of the rows, and the plan names a gap', async () => {
  const plan = await planFor(2.5, { busy: [1, 2.25], idle: [2, 13] }, { idle: { sequence: 13, savedMs: 14 * hourMs } });

  expect(plan.atMs).toBe(2 * hourMs);
  expect(backupsIn(plan)).toEqual(['busy@2.25', 'idle@2']);
  expect(planReportOf(app, plan).lines.join()).toContain('backup of shop.busy is from 1970-01-01T02:15');
});

test('a time is refused if the data reaches only a much earlier moment', async () => {
  vi.setSystemTime(13 * hourMs);
  onTestFinished(() => void vi.useRealTimers());

  expect(await planFor(12, { busy: [1], idle: [1] })).toBeUndefined();
  expect(await planFor(1, { busy: [1], idle: [1] })).toMatchObject({ atMs: hourMs });
});

test.each([
  [4, undefined],
  [6, { busy: 2 }],
])('POINT-4: a backup from hour %i decides whether the image of a failed release stays', async (hour, ahead) => {
  const plan = await planFor(hour, { busy: [4, 6], idle: [4, 6] }, { ahead: { busy: 2 } });

  expect(plan.ahead).toEqual(ahead);
});

const pointAt = (hour, cause) => ({
  number: hour,
  atMs: hour * hourMs,
  cause,
  release: releases[0],
  parts: [],
  uncovered: [],
});
const restoreAt = (hour, toHour) => ({ endedMs: hour * hourMs, toMs: toHour * hourMs, release: 1 });

test.each([
  ['before a restore reaches what that has discarded', 6.5, 6],
  ['after a restore reaches what that has brought back', 8, 2],
  ['after the undo of a restore reaches what was discarded before', 10, 6],
  ['after a later backup reaches that', 12, 11],
])('a time %s', async (_, wantedHour, reachedHour) => {
  const points = {
    points: [pointAt(2, 'request'), pointAt(6, 'restore')],
    restores: [restoreAt(7, 2), restoreAt(9, 6)],
  };
  const plan = await planFor(wantedHour, { busy: [1, 5, 11], idle: [1, 5, 11] }, { points });

  expect(plan.atMs).toBe(reachedHour * hourMs);
});

test('a time does not reach what a failed release has left', async () => {
  const points = { points: [pointAt(2, 'release'), pointAt(3, 'failure')] };

  expect(await planFor(4, { busy: [1], idle: [1] }, { points })).toMatchObject({ point: { number: 2 } });
});

test.each([
  [6, 2],
  [8, 1],
])('at hour %i, around a rollback, the release is v%i', async (hour, release) => {
  const served = releases.map((one) => ({ ...one, wasLive: true }));
  const rollbacks = [{ release: 1, endedMs: 7 * hourMs }];

  expect(await planFor(hour, { busy: [6, 8], idle: [6, 8] }, { releases: served, rollbacks })).toMatchObject({
    release,
  });
});
