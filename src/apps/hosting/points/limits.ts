import { roomBytesMin } from '../data/limits.ts';

/** The restore points that an application keeps: requested ones, those of releases, of copies, and with discarded writes. */
export const pointsMax = { requested: 30, automatic: 8, forCopies: 8, onlyCopy: 10 } as const;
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

/** With less free space on any copy, a volume removes its ordinary points, and then the protected ones. */
export const pointRoomBytesMin = { mild: 1.25 * roomBytesMin, severe: 0.75 * roomBytesMin } as const;
