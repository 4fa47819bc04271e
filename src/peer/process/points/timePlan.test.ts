import { expect, test } from 'vitest';
import { planReportOf } from './pointReports.ts';
import { planOf } from './restorePlan.ts';

const hourMs = 3_600_000;
const services = ['busy', 'idle'].map((name) => ({ name, keep: 'data', domains: [], instances: 1 }));
const releases = [
  { number: 1, atMs: 0, wasLive: true, services },
  { number: 2, atMs: 5 * hourMs, services },
];
const app = { name: 'shop', live: 1, releases, rollout: null };
const sets = services.map(({ name }) => ({ kind: 'volume', name: `shop.${name}`, id: name, primary: 'a' }));

/** `hours`: those of the backups of each volume. */
async function planFor(wantedHour, hours, { idle, ahead } = {}) {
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
  const input = { name: 'shop', app: { ...app, ahead }, sets, reports };

  return (await planOf({ kind: 'time', atMs: wantedHour * hourMs }, input, async () => ({ snapshots }))).value;
}

const backupsIn = ({ parts }) => parts.map(({ snapshot }) => snapshot);

test('a volume without changes does not take the other data back to its last backup', async () => {
  const plan = await planFor(12, { busy: [1, 11], idle: [1] }, { idle: { sequence: 1, savedMs: 13 * hourMs } });

  expect(plan.atMs).toBe(11 * hourMs);
  expect(backupsIn(plan)).toEqual(['busy@11', 'idle@1']);
  expect(planReportOf(app, plan).lines.join()).not.toContain('Warning');
});

test('all volumes take the backup that is nearest to the moment, and the plan names a gap', async () => {
  const plan = await planFor(12, { busy: [1, 11], idle: [2, 13] }, { idle: { sequence: 13, savedMs: 14 * hourMs } });

  expect(plan.atMs).toBe(2 * hourMs);
  expect(backupsIn(plan)).toEqual(['busy@1', 'idle@2']);
  expect(planReportOf(app, plan).lines.join()).toContain('backup of shop.busy is from 1970-01-01T01:00');
});

test.each([
  [4, undefined],
  [6, { busy: 2 }],
])('POINT-4: a backup from hour %i decides whether the image of a failed release stays', async (hour, ahead) => {
  const plan = await planFor(hour, { busy: [4, 6], idle: [4, 6] }, { ahead: { busy: 2 } });

  expect(plan.ahead).toEqual(ahead);
});
