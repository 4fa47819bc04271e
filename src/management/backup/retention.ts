import { monthOf, weekOf } from './calendar.ts';
import { isInterim, keptInterims } from './interim.ts';
import { forgottenMax, monthMsMin, retentionJitterShare, weekMs } from './limits.ts';
import { wasRepeated } from './recoveryChoice.ts';
import { nextSequence, sequenceOf } from './sequence.ts';
import { type BackupPart, currentSnapshots, type RepositoryState, type Snapshot, snapshotsOf } from './snapshot.ts';
import type { TrialAccounts } from './trials.ts';

interface Retention {
  readonly keep: number;
  readonly everyMs: number;
}

interface LongRetention extends Retention {
  /** The number of past weeks and months whose first backups stay. */
  readonly weekly?: number | undefined;
  readonly monthly?: number | undefined;
}

interface SystemRetention extends LongRetention {
  readonly system: string;
  readonly trials?: TrialAccounts | undefined;
}

/** A full backup. Those of earlier versions have no running time. */
interface Dated {
  readonly fromMs: number;
  readonly runMs?: number | undefined;
}

/**
 * Returns how many of these backups stay, the newest first: `keep`, and all that `keep` intervals cover. So additional
 * backups push no regular one out. BACKUP-8: the intervals are running time, which no wall clock changes.
 */
export function keptCount(backups: readonly Dated[], { keep, everyMs }: Retention): number {
  if (keep === 1) return Math.min(1, backups.length);

  let ageMs = 0;
  for (let i = 1; i < backups.length; i++) {
    const isNeeded = ageMs < (keep - 1.5) * everyMs;
    ageMs += gapBetween(backups[i - 1]!, backups[i]!, everyMs);
    if (i >= keep && !isNeeded && ageMs >= (keep - retentionJitterShare) * everyMs) return i;
  }
  return backups.length;
}

/** Without running times a gap counts as one interval at most. */
function gapBetween(newer: Dated, older: Dated, everyMs: number): number {
  if (newer.runMs !== undefined && older.runMs !== undefined) return Math.max(0, newer.runMs - older.runMs);
  return Math.max(0, Math.min(everyMs, newer.runMs ?? newer.fromMs - older.fromMs));
}

/** Returns the snapshots that may be removed. BACKUP-3: those are only snapshots of this system. */
export function expiredSnapshots(
  snapshots: readonly Snapshot[],
  parts: readonly (BackupPart & Pick<RepositoryState, 'check'>)[],
  retention: SystemRetention,
): readonly Snapshot[] {
  const { system, trials } = retention;

  const ofPresent = parts.flatMap(({ check, ...part }) => {
    const own = snapshotsOf(snapshots, system, part);
    const hasPassed = check !== undefined && check.problem === undefined;
    const kept = keptSeries(own, hasPassed ? check.series : trials?.[part.data]?.verified, retention);

    const needed = hasPassed ? currentSnapshots(own) : endsOfSeries(own);
    return without(
      own,
      needed.filter(({ series, continues = series }) => kept.has(continues)),
    );
  });

  const present = new Set(parts.map(({ data }) => data));
  const removed = snapshots.filter((one) => one.system === system && one.kind === 'database' && !present.has(one.data));
  return [...ofPresent, ...without(removed, endsOfSeries(removed))];
}

/**
 * BACKUP-3: the last verified backup stays, with those that it would keep. Of the unverified ones after it, the first
 * `keep` and the newest stay, so their number has a bound. Any backup of an earlier version may be a verified one.
 */
function keptSeries(own: readonly Snapshot[], verified: string | undefined, retention: LongRetention): Set<string> {
  const full = currentSnapshots(own).filter((one) => one.continues === undefined && !isInterim(one));
  const position = full.findIndex(({ series }) => series === verified);
  const unverified = position < 0 ? full : full.slice(0, position);
  const older = full.slice(unverified.length);

  const kept = [
    ...unverified.slice(0, keptCount(unverified, retention)),
    ...unverified.slice(-retention.keep),
    ...unverified.filter(({ sequence }) => sequence === undefined),
    ...older.slice(0, keptCount(older, retention)),
    ...firstOfPeriods(full, retention.weekly, weekOf, weekMs),
    ...firstOfPeriods(full, retention.monthly, monthOf, monthMsMin),
    ...keptInterims(own),
  ];
  return new Set(kept.map(({ series }) => series));
}

/**
 * BACKUP-18: returns the first backup of the present period, and of `count` earlier ones. The date of its round places a
 * backup, so all parts keep the same round. Their age is running time, so a wrong date pushes none out.
 */
function firstOfPeriods(
  full: readonly Snapshot[],
  count: number | undefined,
  periodAt: (atMs: number) => number,
  everyMs: number,
): readonly Snapshot[] {
  if (count === undefined) return [];

  const usable = full.filter((one) => !wasRepeated(one, full));
  const periods = usable.map(({ round, fromMs }) => periodAt(round ?? fromMs));
  const firsts = usable.filter((_, i) => periods[i] !== periods[i + 1]);

  return firsts.slice(0, keptCount(firsts, { keep: count + 1, everyMs }));
}

/** Returns the newest and the oldest snapshot of each series. The oldest does not share damage to the later log. */
function endsOfSeries(snapshots: readonly Snapshot[]): readonly Snapshot[] {
  const descending = [...snapshots].sort((a, b) => sequenceOf(b) - sequenceOf(a));
  const oldest = new Map(descending.map((one) => [`${one.data} ${one.series}`, one]));

  return [...currentSnapshots(snapshots), ...oldest.values()];
}

function without(all: readonly Snapshot[], kept: readonly Snapshot[]): readonly Snapshot[] {
  const stays = new Set(kept);
  return all.filter((one) => !stays.has(one));
}

/**
 * Returns the snapshots of images that no kept backup of the records can name any more. `unusedMs` has for each digest
 * the next sequence number when it was first found unused, and is passed to the next call.
 */
export function expiredImages(
  own: readonly Snapshot[],
  parts: readonly BackupPart[],
  before: Readonly<Record<string, number>>,
  nowMs: number,
): { readonly expired: readonly Snapshot[]; readonly unusedMs: Readonly<Record<string, number>> } {
  const next = nextSequence(own, nowMs);
  const unused = own.filter(({ kind, data }) => kind === 'image' && parts.every((part) => part.data !== data));
  const unusedMs = Object.fromEntries(unused.map(({ data }) => [data, Math.min(before[data] ?? next, next)]));
  const oldest = own.reduce((least, one) => (one.kind === 'system' ? Math.min(least, sequenceOf(one)) : least), next);

  return { expired: unused.filter(({ data }) => unusedMs[data]! < oldest), unusedMs };
}

/** BACKUP-9: returns all ids of a pruning, in groups that fit on a command line. */
export function removalBatches(ids: readonly string[]): readonly (readonly string[])[] {
  const length = Math.ceil(ids.length / forgottenMax);
  return Array.from({ length }, (_, i) => ids.slice(i * forgottenMax, (i + 1) * forgottenMax));
}
