/** OPS-2: a restore discards the writes that arrive while it runs. So it goes on without a long break, or not at all. */
import type { AnySet, Database, Restore } from './dataRecords.ts';
import { restoreAliveMs, restoreBreakMsMax, restorerAbsentMs } from './limits.ts';
import { bestForBackups } from './restoreRules.ts';
import { isStaying, type Situation, type Step } from './situation.ts';

const delayed = `it was interrupted for more than ${restoreBreakMsMax / 1_000} s, and would have discarded newer writes`;

/** Returns the record after a running restore has failed. The data stays as it is. */
export function withFailedRestore<T extends AnySet>(set: T, problem: string): T {
  const restore =
    set.kind === 'database' ? { ...set.restore, outcome: { problem } } : { ...set.restore, phase: 'failed', problem };

  return { ...set, restore };
}

/** Any peer with a copy takes these decisions. A restore that an older version has begun has no `aliveMs`, and waits. */
export function watchRestore(set: AnySet, isUsed: boolean, situation: Situation): Step<AnySet> | undefined {
  const { self, hosts, wallMs, hasLasted } = situation;
  const isRunning = set.kind === 'database' ? set.restore?.outcome === undefined : set.restore?.phase === 'fetching';
  const aliveMs = set.restore?.aliveMs;
  if (!isRunning || aliveMs === undefined || !set.copies.includes(self.peer)) return undefined;

  const worker = set.kind === 'database' ? set.restore!.peer : set.primary;
  const isDelayed = set.restore?.workflow === undefined && wallMs - aliveMs > restoreBreakMsMax;
  if (hasLasted('unused', set.kind === 'database' && !isUsed, restorerAbsentMs))
    return { record: withFailedRestore(set, 'its application no longer has this database') };

  if (worker === self.peer) {
    if (isDelayed) return { record: withFailedRestore(set, delayed) };

    const isDue = Math.abs(wallMs - aliveMs) >= restoreAliveMs;
    return isDue ? { record: { ...set, restore: { ...set.restore, aliveMs: wallMs } } as AnySet } : undefined;
  }

  const isLost = hasLasted(`restorer ${worker}`, !hosts.has(worker), restorerAbsentMs);
  if (isLost && isDelayed) return { record: withFailedRestore(set, delayed) };

  // The restore of a folder follows its failover.
  return isLost && set.kind === 'database' ? takeOver(set, set.restore!, situation) : undefined;
}

/** The lost peer may have files of the former lineage, so the restore gets a new one. */
function takeOver(database: Database, restore: Restore, situation: Situation): Step<Database> | undefined {
  const { self, hosts, wallMs, newId } = situation;
  const holders = database.copies.flatMap((peer) => (isStaying(peer, situation) ? hosts.get(peer)! : []));

  const [successor] = restore.upgradesTo === undefined ? bestForBackups(holders) : holders;
  if (successor === undefined)
    return { record: withFailedRestore(database, `peer ${restore.peer} stopped, and no other one has the backups`) };
  if (successor.peer !== self.peer) return undefined;

  const anew = { peer: self.peer, lineage: newId(), aliveMs: wallMs, isClosing: undefined, closedMs: undefined };
  return { record: { ...database, restore: { ...restore, ...anew } } };
}
