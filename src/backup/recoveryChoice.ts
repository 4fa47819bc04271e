import { type BackupPart, currentSnapshots, type Snapshot, snapshotsOf } from './snapshot.ts';

/** A system, and the time in which it has written to a repository. */
export type Writer = Pick<Snapshot, 'system' | 'fromMs' | 'toMs'>;

/**
 * Returns the system that began last before a time, and then those that have written since it began. BACKUP-5: with
 * several only an operator knows the right one, because old machines may have returned, or a rehearsal has taken over.
 */
export function lastWriters(snapshots: readonly Snapshot[], atMs: number): readonly Writer[] {
  const begun = snapshots.filter(({ fromMs }) => fromMs <= atMs);
  const systems = new Set(begun.filter(({ kind }) => kind === 'system').map(({ system }) => system));
  const writers = [...systems].map((system) => writerOf(begun, system)).sort((a, b) => b.fromMs - a.fromMs);

  return writers.filter(({ toMs }) => toMs >= writers[0]!.fromMs);
}

/** Returns another system that has written beside this one since a time. */
export function otherWriter(snapshots: readonly Snapshot[], system: string, sinceMs: number): string | undefined {
  const afterMs = Math.max(sinceMs, writerOf(snapshots, system).fromMs);
  return snapshots.find((one) => one.system !== system && one.toMs > afterMs)?.system;
}

function writerOf(snapshots: readonly Snapshot[], system: string): Writer {
  const own = snapshots.filter((one) => one.system === system);
  const fromMs = own.reduce((ms, one) => Math.min(ms, one.fromMs), Infinity);
  const toMs = own.reduce((ms, one) => Math.max(ms, one.toMs), 0);

  return { system, fromMs, toMs };
}

/** Returns, for each round of a system, the first time that selects its backups of all parts. The newest comes first. */
export function roundTimes(snapshots: readonly Snapshot[], system: string): readonly number[] {
  const own = currentSnapshots(snapshots).filter(
    (one) => one.system === system && one.kind !== 'video' && one.kind !== 'image',
  );
  const newestFirst = own.sort((a, b) => b.fromMs - a.fromMs);
  const beginnings = newestFirst.filter(({ kind }) => kind === 'store').map(({ fromMs }) => fromMs);

  return beginnings.map((beganMs, i) => {
    // Another part may begin the next round shortly before the store does.
    const endMs = (beganMs + (beginnings[i - 1] ?? Infinity)) / 2;
    const within = newestFirst.filter(({ fromMs }) => fromMs >= beganMs && fromMs <= endMs);
    const firstByPart = new Map(within.map(({ data, fromMs }) => [data, fromMs]));

    return Math.max(...firstByPart.values());
  });
}

/** Returns the snapshot of a part that comes closest to a time without passing it. */
export function snapshotAt(
  snapshots: readonly Snapshot[],
  system: string,
  part: BackupPart,
  atMs: number,
): Snapshot | undefined {
  const begun = currentSnapshots(snapshotsOf(snapshots, system, part)).filter(({ fromMs }) => fromMs <= atMs);
  const reach = ({ toMs }: Snapshot): number => Math.min(toMs, atMs);

  return begun.sort((a, b) => reach(b) - reach(a) || b.fromMs - a.fromMs)[0];
}

/**
 * Returns the last snapshot that an earlier system has made of a part, if `system` has made none under that name. That
 * is the case when a system is lost during its first backup after a recovery.
 */
export function inheritedSnapshot(
  snapshots: readonly Snapshot[],
  system: string,
  part: BackupPart,
): Snapshot | undefined {
  const named = snapshots.filter(({ kind, name }) => kind === part.kind && name === part.name);
  if (named.some((one) => one.system === system)) return undefined;

  const beganMs = writerOf(snapshots, system).fromMs;
  return named.filter(({ toMs }) => toMs < beganMs).sort((a, b) => b.toMs - a.toMs)[0];
}
