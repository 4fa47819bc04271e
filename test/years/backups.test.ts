import { expect, test } from 'vitest';
import { chooseBackups } from '../../src/apps/runner/postgres/restore/backupChoice.ts';
import { pairsFor } from '../../src/apps/runner/postgres/restore/backupSearch.ts';
import { rangeOf } from '../../src/apps/runner/postgres/restore/backupSources.ts';
import { type BackupPart, Sequencer, snapshotAt } from '../../src/management/backup/index.ts';
import { BackupModel, peers, type Stored, settings } from './backupModel.ts';
import { dayMs, hourMs, minuteMs, SteppingClock } from './steppingClock.ts';

const lengthMs = 730 * dayMs;
const stepMs = 2 * hourMs;
const databases = 10;
const deploymentHours = [8, 10, 12, 14, 16];

/** After a pruning: a week of 13 parts and of 5 deployments a day, additional rounds, and one part that fails. */
const prunedMax = 250;
/** Before it: also the log of the busy databases, each minute for 6 hours, a step, and one that a new manager loses. */
const snapshotsMax = prunedMax + (databases * (6 * hourMs + 2 * stepMs)) / minuteMs;

/** Returns the version of the data that a restore takes: after a total loss, and in a running system. */
function restoredVersions(snapshots: readonly Stored[], part: BackupPart): readonly number[] {
  const own = snapshots.filter(({ data }) => data === part.data);
  const recovered = snapshotAt(own, settings.system, part, Infinity) as Stored;
  if (part.kind !== 'database') return [recovered.version];

  const source = { name: part.name, owners: [part.data], ancestors: [] };
  const [chosen] = chooseBackups({ backups: pairsFor(own, source).map(rangeOf), problem: undefined }, source, 'end');
  return [recovered.version, own.find(({ id }) => id === chosen!.id)!.version];
}

/** The databases are busy around the clock on two days of each quarter. Otherwise one changes, and the others are idle. */
function changeData(model: BackupModel, elapsedMs: number): void {
  const day = Math.floor(elapsedMs / dayMs);
  const hour = (elapsedMs % dayMs) / hourMs;
  const isBusy = day % 90 >= 88;

  for (const [i, part] of model.parts.entries()) {
    if (part.kind === 'system') part.version += Number(deploymentHours.includes(hour));
    else if (part.kind !== 'database' || isBusy || i === 3 + (day % databases)) part.version++;

    if (part.kind === 'database' && isBusy) model.uploadLog(part, stepMs / minuteMs);
    part.isDamaged = i === 4 && day >= 200 && day < 400;
  }

  if (hour === 4 && day % 11 === 0) model.changeManager(peers[day % 3]!);
}

test('in two years with wrong clocks, backups go on, keep their time, stay bounded and restore the newest data', () => {
  const clock = SteppingClock.random(1, peers, lengthMs, 5 * dayMs);
  const model = new BackupModel(clock, databases);
  const most = { snapshots: 0, pruned: 0, backupAgeMs: 0 };
  const faults: string[] = [];
  const note = (text: string) => faults.push(`day ${clock.elapsedMs / dayMs}: ${text}`);

  model.onPruned = (removed) => {
    most.snapshots = Math.max(most.snapshots, model.snapshots.length + removed.length);
    most.pruned = Math.max(most.pruned, model.snapshots.length);

    // BACKUP-8. Backups that have failed their test restores may go earlier.
    const kept = new Set(model.snapshots.map(({ data, series }) => `${data} ${series}`));
    const isEarly = ({ beganMs }: Stored) =>
      clock.elapsedMs - beganMs < (settings.keep - 0.05) * settings.everyMs - stepMs;
    const early = removed.find((one) => isEarly(one) && !kept.has(`${one.data} ${one.series}`));
    if (early !== undefined) note(`a backup of ${early.name} was removed early`);

    // BACKUP-6.
    const listed = model.list();
    for (const part of model.parts)
      if (restoredVersions(listed, part).some((version) => version !== part.last!.version))
        note(`a restore of ${part.name} takes old data`);
  };

  clock.run(lengthMs, stepMs, () => {
    changeData(model, clock.elapsedMs);
    model.tick();

    // BACKUP-7.
    for (const { last } of model.parts) most.backupAgeMs = Math.max(most.backupAgeMs, clock.elapsedMs - last!.beganMs);
    if (faults.length > 0 || model.snapshots.length > snapshotsMax) expect.fail(faults[0] ?? 'the repository grows');
  });

  expect(most.backupAgeMs).toBeLessThanOrEqual(settings.everyMs + stepMs);
  expect(most.pruned).toBeLessThanOrEqual(prunedMax);
  expect(most.snapshots).toBeGreaterThan(3_600);
  expect(most.snapshots).toBeLessThanOrEqual(snapshotsMax);
});

test.each([0, 400 * dayMs])(
  'a restore takes the last upload of two open series, with numbers %d ms ahead',
  (aheadMs) => {
    const part = { kind: 'database', name: 'app.db', data: 'app.db' } as const;
    const label = { ...part, system: settings.system, id: '0', bytes: 1, version: 0, beganMs: 0, fromMs: 1, toMs: 1 };
    const snapshots: Stored[] = [{ ...label, series: 'aa-1', seriesSequence: 1, sequence: 1 + aheadMs }];

    // An archiver restarts. It opens both series from the same listing.
    const sequencer = new Sequencer();
    const opened = (series: string, sequence: number) => ({ ...label, series, sequence, seriesSequence: sequence });
    const continued = { ...opened('aa-1-log', sequencer.continue(snapshots, 10)), continues: 'aa-1' };
    const started = opened('aa-11', sequencer.start(snapshots, { dueMs: 1 }, 11).sequence);

    const marked = (last: Stored, ms: number): Stored =>
      sequencer.extend({ ...last, id: `${ms}`, version: ms }, ms, ms);
    const base = marked(started, 20);
    const log = marked(continued, 30);
    const moreLog = marked(log, 40);

    const versions = [log, moreLog, base, marked(base, 50)].map((arrived) => {
      snapshots.push(arrived);
      return restoredVersions(snapshots, part);
    });
    expect(versions).toEqual([30, 40, 40, 50].map((version) => [version, version]));
  },
);
