import {
  type BackupPartReport,
  neverChanges,
  partText,
  type RepositoryReport,
} from '../../../management/httpApi/index.ts';
import { backupGraceMs, minuteMs, savedLogMsMax, secondMs } from '../limits.ts';
import { type Occurrence, type Row, row } from '../row.ts';
import { listed, timeOf } from '../words.ts';
import { dataOf } from './data.ts';

export const repositoryRows: readonly Row[] = [
  row({
    id: 'repository',
    severity: 'warning',
    alert: { name: 'RepositoryFailing', afterMs: 30 * secondMs },
    when: 'the repository cannot be opened, has vanished or does not answer, or old backups cannot be removed',
    nextStep: 'Check `backup.repository` in the policy, and the bucket.',
    source: 'repository',
    *find(report) {
      if (report?.problem !== undefined) yield { cause: `Backups have a problem: ${report.problem}` };
    },
  }),
  row({
    id: 'repository-backlog',
    severity: 'warning',
    alert: { name: 'RepositoryBacklog', afterMs: 30 * secondMs },
    when: 'expired snapshots have been waiting for their removal for more than an hour',
    nextStep: 'Check the speed of the bucket, and whether another program holds a lock: `restic list locks`.',
    source: 'repository',
    *find(report) {
      if (report?.backlog !== undefined)
        yield { cause: `The repository has ${report.backlog} expired snapshots that are not removed yet` };
    },
  }),
  row({
    id: 'repository-shared',
    severity: 'warning',
    alert: { name: 'RepositoryShared', afterMs: 30 * secondMs },
    when: 'another system writes to the repository, such as the old machines after a takeover',
    nextStep: 'Switch off the system that your clients do not use. `selfman backups now` checks again.',
    source: 'repository',
    *find(report) {
      if (report?.otherWriter !== undefined)
        yield { cause: `The system ${report.otherWriter} writes to the same repository` };
    },
  }),
  row({
    id: 'backup-protection',
    severity: 'warning',
    alert: { name: 'BackupsNotProtected', afterMs: 5 * minuteMs },
    when: 'the policy has `backup.protect`, and the bucket does not lock the backups',
    nextStep: 'Check that the bucket has Object Lock, and that the key may set and read the retention of objects.',
    source: 'repository',
    *find(report) {
      const { atMs, problem } = report?.protection ?? {};
      const which = atMs === undefined ? 'The backups' : `The backups after ${timeOf(atMs)}`;

      if (problem !== undefined) yield { cause: `${which} are not protected: ${problem}` };
    },
  }),
  row({
    id: 'repository-backup/NAME',
    severity: 'warning',
    alert: { name: 'RepositoryBackupFailing', afterMs: 30 * secondMs },
    when: 'the backups of a part fail or are overdue, or the log of a database or of the store is more than 5 minutes behind',
    nextStep: 'Remove the cause, and run `selfman backups now`.',
    source: 'repository',
    *find(report, { nowMs }) {
      for (const part of report?.parts ?? []) {
        const { kind, problem, fullMs, savedMs } = part;
        const hasLog = kind === 'database' || part.isContinuous;
        const isLogLate = hasLog && savedMs !== undefined && Math.abs(nowMs - savedMs) > savedLogMsMax;

        if (problem !== undefined) yield about(part, `has failed: ${problem}`);
        else if (isLogLate) yield about(part, `has no commits after ${timeOf(savedMs)}`);
        else if (isOverdue(part, fullMs, report!, nowMs)) yield about(part, `is from ${timeOf(fullMs!)}`);
      }
    },
  }),
  row({
    id: 'backup-check/NAME',
    severity: 'warning',
    alert: { name: 'BackupNotRestorable', afterMs: 30 * secondMs },
    when: 'the test restore of a backup has failed, or is overdue',
    nextStep: 'Run `selfman backups now`. If the repository is damaged, name a new path in the policy.',
    source: 'repository',
    *find(report, { nowMs }) {
      for (const part of report?.parts ?? []) {
        const { atMs, problem } = part.check ?? {};
        const isLate = isCheckLate(part, report!, nowMs);

        if (problem !== undefined) yield about(part, `has failed its test restore: ${problem}`);
        else if (isLate) yield about(part, `was last verified at ${timeOf(atMs!)}`);
      }

      const problem = report?.changesCheck?.problem;
      if (problem !== undefined)
        yield about({ kind: 'changes', name: 'store-changes' }, `has failed its test restore: ${problem}`);
    },
  }),
  row({
    id: 'partial-store/NAME',
    severity: 'warning',
    alert: { name: 'StorePartlyRestored', afterMs: 10 * minuteMs },
    when: 'the restore of a store to a time runs, or was abandoned in the last week',
    nextStep: 'If `selfman operations` shows none, repeat `selfman restore --store NAME` with its time.',
    source: 'repository',
    *find(report) {
      for (const name of report?.partialStores ?? [])
        yield { name, cause: `The store ${name} has only some of its keys, because its restore has not ended` };
    },
  }),
  row({
    id: 'first-backup',
    severity: 'warning',
    alert: { name: 'FirstBackupMissing', afterMs: 45 * minuteMs },
    when: 'a part has no verified backup in the repository yet',
    nextStep: 'Wait for it. `selfman backups` shows the state.',
    source: 'repository',
    *find(report) {
      if (report === null || report.problem !== undefined) return;

      const waiting = report.parts.filter(({ problem, check }) => problem === undefined && check === undefined);
      if (report.dueMs === undefined) yield { cause: 'The repository is not open yet' };
      else if (waiting.length > 0)
        yield { cause: `There is no verified backup yet of ${listed(waiting.map(partText))}` };
    },
  }),
  row({
    id: 'recovery-file',
    severity: 'warning',
    alert: { name: 'RecoveryFileNotSaved', afterMs: 30 * minuteMs },
    when: 'the recovery file was never saved, or has another address',
    nextStep: 'Run `selfman backups key > recovery.json`, and keep that file away from these machines.',
    source: 'repository',
    *find(report) {
      if (report?.isKeySaved === false) yield { cause: 'No recovery file was saved for this repository' };
    },
  }),
  row({
    id: 'backup-spread/NAME',
    severity: 'info',
    when: 'the files of a folder never rested during its backup, and were too many or too large for a pause',
    nextStep: 'Uploads and SQLite are safe. Let a job write a dump of any other database into the folder.',
    source: 'repository',
    *find(report) {
      for (const part of report?.parts ?? []) if (part.isSpread) yield about(part, 'has files from different moments');
    },
  }),
  row({
    id: 'no-folder-backups',
    severity: 'info',
    when: 'applications keep folders, and the policy names no repository',
    nextStep: 'Set `backup.repository` in the policy.',
    source: 'apps',
    *find(apps, { settings }) {
      if (settings.backup?.repository === undefined && dataOf(apps).some(({ kind }) => kind === 'folder'))
        yield { cause: 'The kept folders have no backup' };
    },
  }),
];

/** The budget may put test restores weeks apart. */
function isCheckLate(part: BackupPartReport, report: RepositoryReport, nowMs: number): boolean {
  const { trial, check, fullMs } = part;
  if (trial === 'deferred' || trial === 'done' || isOverdue(part, fullMs, report, nowMs)) return false;

  return isOverdue(part, check && Math.min(nowMs, check.atMs + (part.trialWaitMs ?? 0)), report, nowMs);
}

/** A video is saved once. A time in the future comes from a wrong clock, and proves no recent backup. */
function isOverdue(
  { kind }: BackupPartReport,
  atMs: number | undefined,
  { everyMs }: RepositoryReport,
  nowMs: number,
): boolean {
  return !neverChanges(kind) && atMs !== undefined && Math.abs(nowMs - atMs) > 2 * everyMs + backupGraceMs;
}

function about(part: BackupPartReport, predicate: string): Occurrence {
  const cause = `The backup of ${partText(part)} ${predicate}`;
  const [app, service] = part.name.split('.');
  if (service !== undefined) return { app: app!, name: service, cause };

  return { name: part.kind === 'video' ? `video-${part.name}` : part.name, cause };
}
