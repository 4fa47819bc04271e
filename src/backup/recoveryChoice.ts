import { type BackupPart, currentSnapshots, type Snapshot, snapshotsOf } from './snapshot.ts';

/**
 * Returns the system that has continued `system` up to a time: one that began to write after its end, and so on. A
 * system that wrote beside it is a copy, and is never chosen.
 */
export function latestSystem(snapshots: readonly Snapshot[], system: string, atMs: number): string {
  const endMs = snapshots.reduce((ms, one) => (one.system === system ? Math.max(ms, one.toMs) : ms), 0);
  const overlapping = new Set(snapshots.filter(({ fromMs }) => fromMs <= endMs).map((one) => one.system));

  const later = snapshots.filter((one) => one.kind === 'system' && one.fromMs <= atMs && !overlapping.has(one.system));
  const [next] = later.sort((a, b) => a.fromMs - b.fromMs);
  return next === undefined ? system : latestSystem(snapshots, next.system, atMs);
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

  const beganMs = snapshots.reduce((ms, one) => (one.system === system ? Math.min(ms, one.fromMs) : ms), Infinity);
  return named.filter(({ toMs }) => toMs < beganMs).sort((a, b) => b.toMs - a.toMs)[0];
}
