import { type BackupPart, currentSnapshots, type RepositoryState, type Snapshot, snapshotsOf } from './snapshot.ts';

interface Retention {
  readonly system: string;
  readonly keep: number;
  readonly everyMs: number;
}

/**
 * Returns the snapshots that may be removed. BACKUP-3: those are only snapshots of this system and of its present parts,
 * and only while a backup that is not older has passed its trial restore and stays.
 */
export function expiredSnapshots(
  snapshots: readonly Snapshot[],
  parts: readonly (BackupPart & Pick<RepositoryState, 'check'>)[],
  { system, keep, everyMs }: Retention,
): readonly Snapshot[] {
  return parts.flatMap(({ check, ...part }) => {
    const own = snapshotsOf(snapshots, system, part);
    const latest = currentSnapshots(own);
    const current = latest.filter(({ continues }) => continues === undefined).sort((a, b) => b.fromMs - a.fromMs);
    const verified = current.findIndex(({ series }) => series === check?.series);
    if (verified < 0 || check?.problem !== undefined) return [];

    // Additional backups do not shorten the time that the regular ones cover. Half an interval absorbs their jitter.
    const sinceMs = current[verified]!.fromMs - (keep - 1.5) * everyMs;
    const kept = current.filter((_, i) => i < verified + keep || current[i - 1]!.fromMs > sinceMs);
    const continuations = latest.filter(({ continues }) => kept.some(({ series }) => series === continues));
    return own.filter((one) => !kept.includes(one) && !continuations.includes(one));
  });
}

/**
 * Returns the snapshots of images that no kept backup of the records can name any more. `unusedMs` says for each digest
 * when it was first found unused, and is passed to the next call.
 */
export function expiredImages(
  own: readonly Snapshot[],
  parts: readonly BackupPart[],
  before: Readonly<Record<string, number>>,
  nowMs: number,
): { readonly expired: readonly Snapshot[]; readonly unusedMs: Readonly<Record<string, number>> } {
  const unused = own.filter(({ kind, data }) => kind === 'image' && parts.every((part) => part.data !== data));
  const unusedMs = Object.fromEntries(unused.map(({ data }) => [data, before[data] ?? nowMs]));
  const oldestMs = Math.min(nowMs, ...own.filter(({ kind }) => kind === 'system').map(({ fromMs }) => fromMs));

  return { expired: unused.filter(({ data }) => unusedMs[data]! < oldestMs), unusedMs };
}
