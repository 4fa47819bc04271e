const mebibyte = 1024 * 1024;

/** The pause between two syncs of a file system. The kernel alone would hold writes back for half a minute. */
export const syncSeconds = 1;
/** The unwritten pages of one volume: the size that is aimed at, and their largest share of what the kernel allows. */
export const dirtyBytesWanted = 32 * mebibyte;
export const dirtyPercentMax = 10;
/** The share that all volumes together are guaranteed. Other disks lose it. */
export const guaranteedPercentMax = 50;
/** The kernel reads this far ahead of a sequential reader, and around each page of a mapped file. */
export const readAheadKibibytes = 1024;
/** The smallest file system, and the size of its journal. */
export const fileSystemBytesMin = 1024 * mebibyte;
export const journalMebibytes = 32;
/** A file system grows when the disk of its primary is larger by this factor. */
export const growthFactorMin = 1.2;

/** The users of a volume are suspended after this time without a link to its named standby. Another one is named sooner. */
export const unlinkedMsMax = 1_500;

/** The pause after a mount has failed. */
export const mountRetryMs = 3_000;
/** The time for the check of all metadata, on a copy that may lack checksums. */
export const fullCheckSecondsMax = 3;
/** The output of `e2fsck` that is kept, and the part of it that a status shows. */
export const checkOutputLengthMax = 16 * 1024;
export const findingLengthMax = 200;
/** A copy that is not mounted acts on changes, and looks only this often by itself. */
export const standbyPollMs = 60_000;
/** How often the primary looks for replaced files that are still within the volume. */
export const exportPauseMs = 3_600_000;
/** A volume counts as full with less room than this. The file system keeps the second size for its own needs. */
export const fullBytesMax = 32 * mebibyte;
export const ownReserveBytes = 16 * mebibyte;
/** It also counts as full with fewer inodes than this, or with less than this share of a small limit. */
export const fullInodesMax = 16;
export const fullLimitShare = 0.02;
/** Free space goes back to the host when this much is new: usually, and on a full disk. */
export const trimBytesMin = 32 * mebibyte;
export const urgentTrimBytesMin = mebibyte / 4;
/** The least pause after a trim. While the disk has room, it is also this many times as long as that trim. */
export const trimPauseMs = 10_000;
export const trimRestFactor = 4;

/** A process outside Selfman may hold an unmounted file system. After this time its device is disconnected. */
export const releaseMsMax = 10_000;
/** The pause before the volume process starts again, and before a machine that cannot mount is probed again. */
export const restartMs = 500;
export const probePauseMs = 60_000;
/** The threads of the volume process beyond those for mounts and transfers: for syncs and snapshots. */
export const spareThreads = 32;
/** The holes of smaller files count as data, and so do those of all but the largest sparse files. */
export const sparseBytesMin = 64 * 2 ** 20;
export const sparseFilesMax = 16;
/** restic cuts no chunk below this size, so a restore may write that many zeros after each run of data. */
export const resticChunkBytesMin = 512 * 2 ** 10;
/** A restore takes databases and stores to this long before the snapshot of a volume, because their clocks may be behind. */
export const clockMarginMs = 100;
