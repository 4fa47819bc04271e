import {
  bestForBackups,
  type Database,
  hasOpened,
  ownBackupsOf,
  type RestoreOrigin,
  type RestoreSource,
  restoreReserveBytes,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type DataSnapshot, isUsed, restoreReportOf } from './dataReports.ts';

export interface DatabaseRestoreRequest {
  /** Missing: the end of the backup. */
  readonly atMs?: number | undefined;
  /** The start of the id of a snapshot, or of the name of a chain. */
  readonly snapshot?: string | undefined;
  /** The name of the database whose backup is taken; missing: that of the restored one. */
  readonly from?: string | undefined;
  /** The id of a restore point. `atMs` is then its time on the clock of the primary. */
  readonly point?: string | undefined;
  /** See `Restore`. */
  readonly upgradesTo?: number;
  readonly hasNewPasswords?: boolean;
  readonly isRehearsal?: boolean | undefined;
  /** The data of a named backup may still run, so the backup of other data gives a copy. */
  readonly sparesOthers?: boolean;
}

/** Returns the record with which the restore of a database into a new lineage begins. */
export function beginRestore(
  database: Database,
  request: DatabaseRestoreRequest & {
    readonly lineage: string;
    readonly hasRepository: boolean;
    readonly origin: RestoreOrigin;
  },
  { sets, hosts, specs, backupFolder }: DataSnapshot,
): Result<Database, string> {
  const { name, copies } = database;
  const beganMs = Date.now();
  const { atMs = beganMs, snapshot, from = name, lineage, hasRepository, origin } = request;
  if (!isUsed(database, specs) || !hasOpened(database))
    return failure(`${name} does not run. Deploy its application first`);
  if (backupFolder === undefined && !hasRepository)
    return failure('the policy names no backup.folder and no backup.repository');
  if (atMs > beganMs && request.point === undefined)
    return failure(`${new Date(atMs).toISOString()} is in the future. Times are in UTC`);

  const original = [database, ...sets].find((set): set is Database => set.kind === 'database' && set.name === from);
  const candidates = [original?.archiver ?? database.archiver, ...copies].flatMap((peer) => hosts.get(peer) ?? []);

  // The reports show a new repository only after a moment.
  const restorer = bestForBackups(candidates)[0] ?? (hasRepository ? candidates[0] : undefined);
  if (candidates.length === 0) return failure(`no peer with a copy of ${name} answers`);
  if (restorer === undefined)
    return failure(`no peer with PostgreSQL ${database.major} has the folder ${backupFolder}`);

  // PG-9: each copy keeps its present files beside the restored ones.
  const measuredBytes = original && hosts.get(original.primary)?.databases[original.id]?.figures.bytes;
  const bytes = original?.sleep?.bytes ?? measuredBytes ?? 0;
  const full = candidates.find(({ freeBytes }) => freeBytes < bytes + restoreReserveBytes);
  if (full !== undefined)
    return failure(`the disk of ${full.peer} has no room for a second copy. The replaced one stays for a day`);

  const own = original === undefined ? { name: from, owners: [], ancestors: [] } : ownBackupsOf(original);
  const source: RestoreSource = { ...own, snapshot, hasRepository };
  const restore = {
    ...origin,
    previous: database.restore && restoreReportOf(database),
    ...(origin.aliveMs !== undefined && { id: lineage }),
    lineage,
    peer: restorer.peer,
    atMs,
    beganMs,
    point: request.point,
    upgradesTo: request.upgradesTo,
    source,
    isToEnd: request.atMs === undefined,
    ...(request.hasNewPasswords && { hasNewPasswords: true }),
    ...(request.isRehearsal && { isRehearsal: true }),
    ...(request.sparesOthers && { sparesOthers: true }),
  };
  return success({ ...database, copies: [...new Set([...copies, restorer.peer])], restore });
}
