import { isSuccessor, type Sequenced } from '../../../../management/backup/index.ts';
import type { RestoreSource } from '../../../hosting/index.ts';
import { logUploadMs, namedBackupsMax } from '../limits.ts';

/** The times to which a backup can be restored, in milliseconds since 1970. */
export interface BackupRange extends Pick<Sequenced, 'sequence' | 'seriesSequence'> {
  /** Only the sequence numbers of one place can be compared. */
  readonly place: 'folder' | 'repository';
  /** The id of a snapshot, or the name of a chain, which its base backups share. */
  readonly id: string;
  /** The id of its database. */
  readonly owner: string;
  readonly fromMs: number;
  /** Its last mark; undefined if it has none. The log may go further. */
  readonly toMs: number | undefined;
}

/** The backups of all databases with one name. `problem`: why the list may lack some. */
export interface BackupList<Backup extends BackupRange> {
  readonly backups: readonly Backup[];
  readonly problem: string | undefined;
}

/** A time, or the end of the backup. */
export type Target = number | 'end';

export function timeText(ms: number): string {
  return new Date(ms).toISOString();
}

export function isCovering({ fromMs, toMs }: BackupRange, atMs: number): boolean {
  return toMs !== undefined && fromMs <= atMs && atMs <= toMs;
}

/** Returns the backups to try, the best first. Each gives the same data or fails. Throws if there is none. */
export function chooseBackups<Backup extends BackupRange>(
  { backups, problem }: BackupList<Backup>,
  source: RestoreSource,
  target: Target,
): readonly Backup[] {
  if (target === 'end' && source.snapshot === undefined && problem !== undefined) throw new Error(problem);

  const groups = permittedGroups(backups, source);
  for (const group of groups) {
    const begun =
      target === 'end'
        ? withoutMisdated(group.filter((one) => !awaitsMark(one, group)))
        : group.filter(({ fromMs }) => fromMs <= target);
    const [newest] = begun.sort((a, b) => b.fromMs - a.fromMs || endOf(b) - endOf(a));
    if (newest === undefined) continue;

    const atMs = target === 'end' ? Math.max(...begun.map(endOf)) : target;
    const covering = begun.filter((one) => isCovering(one, atMs));
    return covering.length > 0 ? covering : begun.sort((a, b) => endOf(b) - endOf(a)).slice(0, 1);
  }

  throw new Error(problem ?? refusalOf(backups, groups.flat(), source, target));
}

/**
 * Returns the backups to try for a restore point, the nearest first. Clocks that differ can date it outside the backup
 * that has it. A wrong backup fails, because its log lacks the name of the point.
 */
export function chooseBackupsOfPoint<Backup extends BackupRange>(
  list: BackupList<Backup>,
  source: RestoreSource,
  atMs: number,
): readonly Backup[] {
  const distanceOf = (one: BackupRange): number => Math.max(0, one.fromMs - atMs, atMs - endOf(one));
  const permitted = permittedGroups(list.backups, source).flat();
  if (permitted.length === 0) throw new Error(list.problem ?? 'there is no backup of this database');

  return permitted.sort((a, b) => distanceOf(a) - distanceOf(b) || b.fromMs - a.fromMs);
}

/** PG-7: returns the backups that a restore may take. Those of ancestors serve for the time before its own. */
export function permittedGroups<Backup extends BackupRange>(
  backups: readonly Backup[],
  { owners, ancestors, snapshot }: RestoreSource,
): readonly (readonly Backup[])[] {
  if (snapshot === undefined)
    return [owners, ...ancestors.map((id) => [id])].map((ids) => backups.filter(({ owner }) => ids.includes(owner)));

  const named = backups.filter(({ id }) => id.startsWith(snapshot));
  if (named.some(({ id }) => id !== named[0]!.id))
    throw new Error(`several backups begin with ${snapshot}. Write more of the id`);
  return [named];
}

/** BACKUP-6: leaves out the backups that claim a later end than a successor, which a wrong clock causes. */
export function withoutMisdated<Backup extends BackupRange>(backups: readonly Backup[]): Backup[] {
  const sequenced = (one: BackupRange): Sequenced => ({
    ...one,
    toMs: one.place === 'folder' ? one.fromMs : endOf(one),
  });
  const marked = backups.filter(({ toMs }) => toMs !== undefined);
  const isMisdated = (one: BackupRange): boolean =>
    marked.some(
      (other) =>
        other.place === one.place && endOf(other) < endOf(one) && isSuccessor(sequenced(other), sequenced(one)),
    );

  return backups.filter((one) => !isMisdated(one));
}

/** A base backup gets its first mark a moment after its end. Until then the last marked backup is the newest. */
function awaitsMark({ fromMs, toMs }: BackupRange, group: readonly BackupRange[]): boolean {
  return toMs === undefined && group.some((other) => other.toMs !== undefined && other.toMs > fromMs - 2 * logUploadMs);
}

function endOf({ fromMs, toMs = fromMs }: BackupRange): number {
  return toMs;
}

function refusalOf(
  all: readonly BackupRange[],
  permitted: readonly BackupRange[],
  { name, snapshot }: RestoreSource,
  target: Target,
): string {
  const reason =
    permitted.length > 0
      ? `its backups begin at ${timeText(Math.min(...permitted.map(({ fromMs }) => fromMs)))}`
      : `there is no backup ${snapshot === undefined ? 'of this database' : `${snapshot} of ${name}`}`;

  const others = all.filter((one) => !permitted.includes(one) && (target === 'end' || one.fromMs <= target));
  others.sort((a, b) => endOf(b) - endOf(a));

  const offers = others
    .filter((one) => others.find(({ owner }) => owner === one.owner) === one)
    .slice(0, namedBackupsMax)
    .map(({ id, fromMs, toMs }) => `--snapshot ${id} (from ${timeText(fromMs)}${toMs ? ` to ${timeText(toMs)}` : ''})`);
  if (offers.length === 0 || snapshot !== undefined) return reason;

  return `${reason}. Another database named ${name} has backups, such as that of a lost system. To take them, add ${offers.join(' or ')}. If that database is gone, also add --take-over`;
}
