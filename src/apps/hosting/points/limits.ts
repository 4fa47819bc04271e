import { roomBytesMin } from '../data/limits.ts';

/** The restore points that an application keeps of each kind. Together they fit into the header of a volume. */
export const pointsMax = {
  requested: 30,
  restores: 30,
  releases: 10,
  failures: 10,
  settings: 4,
  upgrades: 4,
  copies: 8,
} as const;
/** A point is removed at this hourly sweep. A count, so that a wrong clock removes nothing. */
export const pointSweepsMax = 7 * 24;
/** A protected point that a volume has lost stays in the list for this many sweeps, and raises a condition. */
export const lostPointSweepsMax = 24;
export const pointNoteLengthMax = 200;
/** An application remembers this many restores, so that a restore to a time avoids what they have discarded. */
export const pastRestoresMax = 100;

/** A primary holds its writes at most this long for a point. That attempt then fails. */
export const holdMsMax = 3_000;

/** A service without instances waits this long for the first point of a rollout, before its old release starts. */
export const idleWaitMsMax = 5_000;

/** With less free space a disk gives up ordinary points, and then protected ones. */
export const pointRoomBytesMin = { ordinary: 1.25 * roomBytesMin, protected: 0.75 * roomBytesMin } as const;
/** Volumes and databases take writes with this much free space. */
export const writeRoomBytesMin = 0.5 * roomBytesMin;
/** The share of a disk for the ordinary points of one volume or database, or of the stores. */
export const pointDiskShareMax = 0.25;
/** The primary of a volume learns the free space of a full copy in these steps. */
export const freeSpaceStepBytes = 64 * 2 ** 20;

/** A peer keeps this many local base backups although no point needs them, for this long after it has last added log. */
export const localBasesKept = 2;
export const localBaseKeptMs = pointSweepsMax * 3_600_000;
