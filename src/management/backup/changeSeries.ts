/* The snapshots with the change log of the store. Each has all pieces of its series, and supersedes those before it. */
import { baseMarginMs } from './limits.ts';
import { sequenceOf } from './sequence.ts';
import { changesPart, currentSnapshots, type Snapshot, snapshotsOf, storePart } from './snapshot.ts';

/** Returns the newest snapshot of each series that may continue a backup of the store, the oldest series first. */
export function changesAfter(snapshots: readonly Snapshot[], base: Snapshot): Snapshot[] {
  const series = currentSnapshots(snapshotsOf(snapshots, base.system, changesPart)).reverse();
  const later = series.filter((one) => one.chain === base.chain && sequenceOf(one) >= sequenceOf(base) - baseMarginMs);

  return hasOutlived(base, later, snapshots) ? [] : later;
}

/** A weekly or monthly backup stays longer than its changes. The newest backup of a chain never does. */
function hasOutlived(base: Snapshot, later: readonly Snapshot[], snapshots: readonly Snapshot[]): boolean {
  const bases = snapshotsOf(snapshots, base.system, storePart);
  const hasSuccessor = bases.some((one) => one.chain === base.chain && sequenceOf(one) > sequenceOf(base));

  return hasSuccessor && later.every(({ fromMs }) => fromMs > base.toMs + baseMarginMs);
}

/** Returns the last time to which a backup of the store can be restored, as far as the labels tell. */
export function endOfStore(snapshots: readonly Snapshot[], base: Snapshot): number {
  return changesAfter(snapshots, base).reduce((last, { toMs }) => Math.max(last, toMs), base.toMs);
}

/**
 * Returns the snapshots with changes that are superseded, or that no backup of the store in `kept` needs. Those of the
 * present chain stay while its first backup is on its way.
 */
export function expiredChanges(
  kept: readonly Snapshot[],
  system: string,
  chain: number | undefined,
): readonly Snapshot[] {
  const all = snapshotsOf(kept, system, changesPart);
  const bases = snapshotsOf(kept, system, storePart);
  const needed = new Set(bases.flatMap((base) => changesAfter(all, base)));

  const lacksBase = bases.every((base) => base.chain !== chain);
  if (lacksBase) for (const one of currentSnapshots(all)) if (one.chain === chain) needed.add(one);

  return all.filter((one) => !needed.has(one));
}
