import {
  bestForBackups,
  canRun,
  type Database,
  type DataPeerReport,
  hasOpened,
  localHolderOf,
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

interface WholeRequest extends DatabaseRestoreRequest {
  readonly lineage: string;
  readonly hasRepository: boolean;
  readonly origin: RestoreOrigin;
}

/** Returns the record with which the restore of a database into a new lineage begins. */
export function beginRestore(database: Database, request: WholeRequest, data: DataSnapshot): Result<Database, string> {
  const { sets, hosts, specs } = data;
  const { name, copies } = database;
  const beganMs = Date.now();
  const { atMs = beganMs, snapshot, from = name, lineage, hasRepository, origin } = request;
  if (!isUsed(database, specs) || !hasOpened(database))
    return failure(`${name} does not run. Deploy its application first`);
  if (atMs > beganMs && request.point === undefined)
    return failure(`${new Date(atMs).toISOString()} is in the future. Times are in UTC`);

  const original = [database, ...sets].find((set): set is Database => set.kind === 'database' && set.name === from);
  const chosen = chooseRestorer(database, original, request, data);
  if (!chosen.ok) return chosen;

  const { restorer, local } = chosen.value;
  const candidates = [restorer, ...copies.flatMap((peer) => hosts.get(peer) ?? [])];

  // PG-9: each copy keeps its present files beside the restored ones.
  const measuredBytes = original && hosts.get(original.primary)?.databases[original.id]?.figures.bytes;
  const bytes = original?.sleep?.bytes ?? measuredBytes ?? 0;
  const full = candidates.find(({ freeBytes }) => freeBytes < bytes + restoreReserveBytes);
  if (full !== undefined)
    return failure(`the disk of ${full.peer} has no room for a second copy. The replaced one stays for a day`);

  const own = original === undefined ? { name: from, owners: [], ancestors: [] } : ownBackupsOf(original);
  const source: RestoreSource = { ...own, snapshot, hasRepository, local };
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
    isToEnd: request.atMs === undefined && local === undefined,
    ...(request.hasNewPasswords && { hasNewPasswords: true }),
    ...(request.isRehearsal && { isRehearsal: true }),
    ...(request.sparesOthers && { sparesOthers: true }),
  };
  return success({ ...database, copies: [...new Set([...copies, restorer.peer])], restore });
}

/** The restore of an application prefers local backups. That of one database takes them only if there are no others. */
function chooseRestorer(
  database: Database,
  original: Database | undefined,
  request: WholeRequest,
  { hosts, backupFolder }: DataSnapshot,
): Result<{ readonly restorer: DataPeerReport; readonly local?: RestoreSource['local'] }, string> {
  const { point, snapshot, upgradesTo, hasRepository, origin, atMs = Date.now() } = request;
  const isLocalOnly = backupFolder === undefined && !hasRepository;
  const prefersLocal = isLocalOnly || (origin.workflow !== undefined && request.atMs !== undefined);

  if (prefersLocal && upgradesTo === undefined) {
    const able = [...hosts.values()].filter((host) => canRun(host, database));
    const holder = original && snapshot === undefined ? localHolderOf(original, { point, atMs }, able) : undefined;
    if (holder !== undefined) return success({ restorer: holder, local: isLocalOnly ? 'only' : 'first' });
    if (isLocalOnly)
      return failure(
        `no peer that answers has a local backup of ${request.from ?? database.name} for that moment, and the policy names no backup.repository`,
      );
  }

  const candidates = [original?.archiver ?? database.archiver, ...database.copies].flatMap(
    (peer) => hosts.get(peer) ?? [],
  );
  if (candidates.length === 0) return failure(`no peer with a copy of ${database.name} answers`);

  // The reports show a new repository only after a moment, and an upgrade reads no backup.
  const restorer = bestForBackups(candidates)[0] ?? (hasRepository || isLocalOnly ? candidates[0] : undefined);
  return restorer === undefined
    ? failure(`no peer with PostgreSQL ${database.major} has the folder ${backupFolder}`)
    : success({ restorer });
}
