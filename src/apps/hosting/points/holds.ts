/** The fields by which the records of volumes and databases take part in restore points. */
import type { Volume, VolumeState } from '../data/dataRecords.ts';
import type { Step } from '../data/situation.ts';

/**
 * A point that is being taken. POINT-1: in the phase `holding` a primary marks its data, and confirms no later write
 * until it has read the next phase.
 */
export interface Hold {
  readonly id: string;
  readonly phase: 'preparing' | 'holding' | 'releasing';
  /** The id of an earlier point. A volume reports whether its files have changed since. */
  readonly comparesWith?: string | undefined;
}

/** The commit that follows a point in the log of a database. The time is on the clock of its primary. */
export interface PointMark {
  readonly atMs: number;
  readonly xid: number;
}

/** `released`: the primary has held its writes until the record ended that. `broken`: it has not. */
export interface HoldState {
  readonly id: string;
  readonly stage: 'ready' | 'held' | 'released' | 'broken';
  readonly mark?: PointMark;
  readonly isUnchanged?: true;
  readonly problem?: string | undefined;
}

/** A point that a volume, or a local backup of a database, keeps. A protected one goes last when a disk fills. */
export interface KeptPoint {
  readonly id: string;
  readonly isProtected?: true;
}

/** The last return of a volume to a point. */
export interface Reversal {
  readonly id: string;
  readonly point: string;
  readonly workflow: string;
  readonly state: 'pending' | 'done' | 'failed';
}

/** Nothing uses the volume while it has one. */
export function pendingReversalOf({ reversal }: Volume): Reversal | undefined {
  return reversal?.state === 'pending' ? reversal : undefined;
}

/** The primary's decision about a reversal. */
export function endReversal(volume: Volume, { reverted, points }: VolumeState): Step<Volume> | undefined {
  const reversal = pendingReversalOf(volume);
  if (reversal === undefined) return undefined;
  if (reverted === reversal.id) return { record: { ...volume, reversal: { ...reversal, state: 'done' } } };

  const isLost = points?.includes(reversal.point) === false;
  return isLost ? { record: { ...volume, reversal: { ...reversal, state: 'failed' } } } : undefined;
}

export function pointBytesOf({ figures }: VolumeState): number {
  return Object.values(figures.points ?? {}).reduce((sum, bytes) => sum + bytes, 0);
}
