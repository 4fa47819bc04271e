/** POINT-3: what a disk gives up of restore points and local backups. */
import { type App, isRollingOut } from '../app.ts';
import type { DataSpec, VolumeOrder } from '../data/dataOrder.ts';
import { type MachineData, noPeer, type Volume } from '../data/dataRecords.ts';
import { roomBytesMin } from '../data/limits.ts';
import { stopsOf } from '../stops.ts';
import { isSettling, restoreStop } from './guard.ts';
import {
  freeSpaceStepBytes,
  localBaseKeptMs,
  localBasesKept,
  pointDiskShareMax,
  pointRoomBytesMin,
  writeRoomBytesMin,
} from './limits.ts';

/** A point of a volume, or a local base backup with its log. */
export interface Removable {
  readonly bytes: number;
  readonly isProtected?: boolean | undefined;
}

export interface LocalBase extends Removable {
  readonly hasPoints: boolean;
  /** It still gets the log. */
  readonly isCurrent: boolean;
  /** When it last got log, in milliseconds since 1970. */
  readonly toMs: number;
}

export interface PointSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** An operation may need the protected points, or the data can move to another disk. */
  readonly keepsProtected: boolean;
}

/** Returns the next one to remove, if removals can end a shortage. `kept`: in the order in which they go. */
export function surplusOf<T extends Removable>(kept: readonly T[], space: PointSpace): T | undefined {
  const { freeBytes, totalBytes } = space;
  const ordinary = kept.filter(({ isProtected }) => !isProtected);
  const ordinaryBytes = bytesOf(ordinary);

  const endsShortage =
    freeBytes < pointRoomBytesMin.ordinary && freeBytes + ordinaryBytes >= pointRoomBytesMin.ordinary;
  if (endsShortage || ordinaryBytes > pointDiskShareMax * totalBytes) return ordinary[0];

  return lastResortOf(kept, space);
}

/** Like `surplusOf`, when writes are about to fail. */
function lastResortOf<T extends Removable>(
  kept: readonly T[],
  { freeBytes, keepsProtected }: PointSpace,
): T | undefined {
  const ordinary = kept.filter(({ isProtected }) => !isProtected);
  const removable = keepsProtected ? ordinary : kept;
  const goalBytes = freeBytes < writeRoomBytesMin ? writeRoomBytesMin : pointRoomBytesMin.protected;

  const helps = freeBytes < goalBytes && freeBytes + bytesOf(removable) >= goalBytes;
  return helps ? (ordinary[0] ?? removable[0]) : undefined;
}

/** Like `surplusOf`. `bases`: those of one database, or of the stores, on this disk, the oldest first. */
export function surplusBaseOf<T extends LocalBase>(
  bases: readonly T[],
  space: PointSpace,
  nowMs: number,
): T | undefined {
  const former = bases.filter(({ isCurrent }) => !isCurrent);
  const unused = former.filter(({ hasPoints }) => !hasPoints);
  const newest = bases.slice(-localBasesKept);

  const outdated = unused.find((base) => !newest.includes(base) || nowMs - base.toMs > localBaseKeptMs);
  const ordered = [...new Set([...unused, ...former, ...bases])];
  return outdated ?? surplusOf(ordered.slice(0, former.length), space) ?? lastResortOf(ordered, space);
}

/** Whether an operation on an application may need its points. */
export function isChanging(app: App): boolean {
  return isRollingOut(app) || isSettling(app) || stopsOf(app).some(({ owner }) => owner === restoreStop);
}

/** Returns what the primary of a volume must know about the disks of the other copies. */
export function roomOfCopies(
  { copies, primary, sync }: Volume,
  spec: DataSpec | undefined,
  hosts: ReadonlyMap<string, MachineData>,
): Pick<VolumeOrder, 'leastFreeBytes' | 'keepsProtected'> {
  // A report without figures has no free bytes.
  const freeOn = (peers: readonly string[]): readonly number[] =>
    peers.flatMap((peer) => hosts.get(peer)?.freeBytes || []);
  const others = copies.filter((peer) => peer !== primary);

  const leastBytes = Math.min(...freeOn(others));
  const canMove = freeOn(sync === noPeer ? others : [sync]).some((bytes) => bytes > 2 * roomBytesMin);
  return {
    leastFreeBytes:
      leastBytes < pointRoomBytesMin.ordinary ? leastBytes - (leastBytes % freeSpaceStepBytes) : undefined,
    keepsProtected: canMove || spec?.isChanging === true,
  };
}

function bytesOf(some: readonly Removable[]): number {
  return some.reduce((sum, { bytes }) => sum + bytes, 0);
}
