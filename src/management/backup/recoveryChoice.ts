import { isInterim } from './interim.ts';
import { roundBeginMsMax } from './limits.ts';
import { isSuccessor, newestFirst, sequenceOf } from './sequence.ts';
import { type BackupPart, currentSnapshots, type Snapshot, snapshotsOf } from './snapshot.ts';

/** A system, with the times and the sequence numbers of its first and its last snapshot. */
export interface Writer extends Pick<Snapshot, 'system' | 'fromMs' | 'toMs'> {
  readonly first: number;
  readonly last: number;
}

/**
 * Returns the system that began last before a time, and then those that have written since it began. BACKUP-5: with
 * several only an operator knows the right one, because old machines may have returned, or a rehearsal has taken over.
 */
export function lastWriters(snapshots: readonly Snapshot[], atMs: number): readonly Writer[] {
  const begun = snapshots.filter(({ fromMs }) => fromMs <= atMs);
  const systems = new Set(begun.filter(({ kind }) => kind === 'system').map(({ system }) => system));
  const writers = [...systems].map((system) => writerOf(begun, system)).sort((a, b) => b.first - a.first);

  return writers.filter(({ last }) => last >= writers[0]!.first);
}

/**
 * Returns the system whose backups have a time in the past of `system`: itself, or one that it has taken over from.
 * `openedMs`: when it began to write. BACKUP-5: several are returned if they have written side by side since before then.
 */
export function ancestorsAt(
  snapshots: readonly Snapshot[],
  { system, openedMs = Infinity }: { readonly system: string; readonly openedMs?: number | undefined },
  atMs: number,
): readonly string[] {
  let systems = [system];

  // Its first snapshots may be pruned, and those of a repository that has moved are older than `openedMs`.
  for (let beganMs = Math.min(openedMs, writerOf(snapshots, system).fromMs); atMs < beganMs;) {
    const earlier = lastWriters(snapshots, beganMs - 1);
    if (earlier[0] === undefined) break;

    systems = earlier.map((one) => one.system);
    beganMs = earlier[0].fromMs;
  }
  return systems;
}

/** Returns another system that has written beside this one after a sequence number. */
export function otherWriter(snapshots: readonly Snapshot[], system: string, since: number): string | undefined {
  const after = Math.max(since, writerOf(snapshots, system).first);
  return snapshots.find((one) => one.system !== system && sequenceOf(one) > after)?.system;
}

function writerOf(snapshots: readonly Snapshot[], system: string): Writer {
  const own = snapshots.filter((one) => one.system === system);
  const fromMs = own.reduce((ms, one) => Math.min(ms, one.fromMs), Infinity);
  const toMs = own.reduce((ms, one) => Math.max(ms, one.toMs), 0);

  const first = own.reduce((least, one) => Math.min(least, one.seriesSequence ?? one.sequence ?? one.fromMs), Infinity);
  const last = own.reduce((most, one) => Math.max(most, sequenceOf(one)), 0);

  return { system, fromMs, toMs, first, last };
}

/** Returns, for each round of a system, the first time that selects its backups of all parts. The newest comes first. */
export function roundTimes(snapshots: readonly Snapshot[], system: string): readonly number[] {
  const own = currentSnapshots(snapshots).filter(
    (one) => one.system === system && !isInterim(one) && !['video', 'image', 'changes'].includes(one.kind),
  );
  const latestFirst = own.sort((a, b) => b.fromMs - a.fromMs);
  const beginnings = latestFirst.filter(({ kind }) => kind === 'store').map(({ fromMs }) => fromMs);
  const firstTimes = [...new Map(latestFirst.map(({ data, fromMs }) => [data, fromMs])).values()];

  return beginnings.flatMap((beganMs, i) => {
    // Another part may begin the next round shortly before the store does.
    const endMs = (beganMs + (beginnings[i - 1] ?? Infinity)) / 2;
    const within = latestFirst.filter(({ fromMs }) => fromMs >= beganMs && fromMs <= endMs);
    const usable = within.filter((one) => !wasRepeated(one, within));
    const firstByPart = new Map(usable.map(({ data, fromMs }) => [data, fromMs]));
    const atMs = Math.max(...firstByPart.values());

    // The next round has begun before a part got its first backup, so a recovery to this time would lack that part.
    const wasCutShort = firstTimes.some((ms) => ms > atMs && ms <= beganMs + roundBeginMsMax);

    return wasCutShort ? [] : [atMs];
  });
}

/** A folder gets a second snapshot in one round if the dump in the first cannot be loaded. */
export function wasRepeated({ kind, data, round, fromMs }: Snapshot, all: readonly Snapshot[]): boolean {
  if (kind !== 'folder' || round === undefined) return false;

  return all.some((other) => other.data === data && other.round === round && other.fromMs > fromMs);
}

/** Returns the snapshot of a part that comes closest to a time without passing it. Infinity: the newest. */
export function snapshotAt(
  snapshots: readonly Snapshot[],
  system: string,
  part: BackupPart,
  atMs: number,
): Snapshot | undefined {
  const begun = currentSnapshots(snapshotsOf(snapshots, system, part)).filter(({ fromMs }) => fromMs <= atMs);
  if (atMs === Infinity) return latestOf(begun);

  const reach = ({ toMs }: Snapshot): number => Math.min(toMs, atMs);

  return begun.sort((a, b) => reach(b) - reach(a) || b.fromMs - a.fromMs)[0];
}

/** BACKUP-6: returns the snapshot with the latest end that no successor contradicts. */
function latestOf(snapshots: readonly Snapshot[]): Snapshot | undefined {
  const isMisdated = (one: Snapshot): boolean =>
    snapshots.some((other) => other.toMs < one.toMs && isSuccessor(other, one));

  return snapshots.filter((one) => !isMisdated(one)).sort((a, b) => b.toMs - a.toMs)[0];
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

  const { first } = writerOf(snapshots, system);
  return named.filter((one) => sequenceOf(one) < first).sort(newestFirst)[0];
}
