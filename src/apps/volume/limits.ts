import { holdMsMax } from '../hosting/index.ts';

/** The protocol counts ticks and reads no clock, so a primary that was paused blames no copy for it. */
export const volumeTickMs = 250;

/** How often the primary syncs all copies by itself, and how often without writes, which finds a silent copy. */
export const syncTicks = 1_000 / volumeTickMs;
export const idleSyncTicks = 3_000 / volumeTickMs;
/** A copy loses its link if a request has no reply for this long. */
export const replyTicksMax = 3_000 / volumeTickMs;
/** Writes wait while a copy that flushes need is behind by this time, or by this many bytes. */
export const lagTicksMax = 1_000 / volumeTickMs;
export const lagBytesMax = 4 * 1024 * 1024;
/** A copy that holds no writes up loses its link when it is behind by this many bytes. */
export const backlogBytesMax = 16 * 1024 * 1024;
/** A region gets a new stamp after this time without a write. Its next write then costs one more sync. */
export const idleRegionTicks = 10_000 / volumeTickMs;
/** A copy has failed while its disk leaves an operation unfinished for this long. */
export const diskTicksMax = 30_000 / volumeTickMs;
/** A repair sends a whole region in this many requests. A slow link must carry one within `replyTicksMax`. */
export const repairRequestsPerRegion = 4;
/** A read counts as blocked for this long after its last attempt to get a damaged sector from another copy. */
export const blockedReadTicks = 2 * replyTicksMax;
/** The writes of a trial mount stay in memory. They are mostly those of the journal. */
export const trialBytesMax = 128 * 1024 * 1024;
/** A primary that has restarted waits this long for a silent copy, and then mounts without comparing with it. */
export const absentCopyTicksMax = 5_000 / volumeTickMs;

/** The extents that are copied for a restore point with one pair of flushes, and those ahead of a run of writes. */
export const copiedExtentsMax = 64;
export const copiedAheadExtents = 7;
/** The slots of removed points that are freed while writes wait. */
export const freedSlotsMax = 256;
export const holdTicksMax = holdMsMax / volumeTickMs;
/** The pause between two removals for the space of other copies. */
export const remoteShortageTicks = 5_000 / volumeTickMs;
