import type { BackupReport } from '../../../management/httpApi/index.ts';
import { backupGraceMs, secondMs } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { listed, timeOf } from '../words.ts';
import { about, dataOf } from './data.ts';

export const backupRows: readonly Row[] = [
  row({
    id: 'backup',
    severity: 'warning',
    alert: { name: 'BackupFailing', afterMs: 0 },
    when: 'the last regular backup of the store has failed, or none has completed for twice the interval',
    nextStep: 'Check the backup folder. A failed backup is tried again within 15 minutes.',
    source: 'backups',
    *find(backups) {
      const cause = backups === null ? undefined : backupWarning(backups);
      if (cause !== undefined) yield { cause };
    },
  }),
  row({
    id: 'database-backup/APP.NAME',
    severity: 'warning',
    alert: { name: 'DatabaseBackupFailing', afterMs: 30 * secondMs },
    when: 'the backups of a database fail, or are overdue',
    nextStep: 'Check the backup folder, and see `selfman logs APP.NAME`.',
    source: 'apps',
    *find(apps, { nowMs, settings }) {
      const ageMsMax =
        2 * (settings.backup?.folder === undefined ? Number.POSITIVE_INFINITY : settings.backup.everyMs) +
        backupGraceMs;

      for (const app of apps.filter(({ expiresMs }) => expiresMs === undefined))
        for (const data of dataOf([app]).filter(({ kind }) => kind === 'database')) {
          const { backupProblem, backupAtMs } = data;
          const last = backupAtMs === undefined ? 'yet' : `since ${timeOf(backupAtMs)}`;

          if (backupProblem !== undefined) yield about(data, `has a problem with its backups: ${backupProblem}`);
          else if (Math.abs(nowMs - (backupAtMs ?? app.releases[0]!.atMs)) > ageMsMax)
            yield about(data, `has had no backup ${last}`);
        }
    },
  }),
  row({
    id: 'local-backup/APP.NAME',
    severity: 'warning',
    alert: { name: 'LocalBackupMissing', afterMs: 60 * secondMs },
    when: 'a database without other backups has no room for its [local backup](undo.md#local-backups), so that its releases are refused',
    nextStep: 'Free some space on a server with a copy, or name a backup.repository in the policy.',
    source: 'apps',
    *find(apps) {
      for (const data of dataOf(apps).filter(({ fullArchiver }) => fullArchiver !== undefined))
        yield about(data, `can get no restore point, because ${data.fullArchiver} has no room for its local backup`);
    },
  }),
  row({
    id: 'restore-point-lost/APP.NAME',
    severity: 'warning',
    alert: { name: 'RestorePointLost', afterMs: 10 * secondMs },
    when: 'a [restore point](undo.md#bounds) with discarded writes, or that of a failed release, has lost a part',
    nextStep: 'Free some space on the disks. `selfman points` names the point, and deleting it ends this condition.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, lostPoints = [] } of apps)
        for (const [part, lost] of Map.groupBy(lostPoints, (one) => one.part)) {
          const points = listed(lost.map(({ point }) => point));
          const name = part.slice(app.length + 1);
          yield { app, name, cause: `${part} is no longer in ${points}, because ${lost[0]!.reason}` };
        }
    },
  }),
  row({
    id: 'no-backups',
    severity: 'info',
    when: 'applications have stores, and the policy asks for no backups',
    nextStep: 'Set `backup` in the policy.',
    source: 'apps',
    *find(apps, { status, settings }) {
      const hasStores = apps.some(({ services }) => services.some(({ kind }) => kind === 'store'));
      if (hasStores && status.backups === undefined && settings.backup === undefined)
        yield { cause: 'The data of the applications has no regular backup off-site' };
    },
  }),
];

/** A sentence if the regular backups need an operator. */
export function backupWarning({ savedAtMs, failed, isOverdue }: BackupReport): string | undefined {
  const last =
    savedAtMs === undefined ? 'None has completed yet.' : `The last complete one began at ${timeOf(savedAtMs)}.`;
  if (failed !== undefined)
    return `The regular backup failed on peer ${failed.by} at ${timeOf(failed.atMs)}. ${failed.reason} ${last}`;
  return isOverdue ? `The regular backup is overdue. ${last}` : undefined;
}
