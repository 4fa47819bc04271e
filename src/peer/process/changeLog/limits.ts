/** How often the changes in memory go to the spool. A killed peer records the last ones again from its journal. */
export const spoolFlushMs = 250;
/** The size of one file of the spool, of all of them, and of what may wait for the disk. */
export const spoolFileBytes = 8 * 2 ** 20;
export const spoolBytesMax = 2 ** 30;
export const spoolQueueBytesMax = 256 * 2 ** 20;
/** Maximum size of a request for changes. */
export const progressBytesMax = 4 * 2 ** 20;

/** How long a mark may take, and the pause in which followers learn of it. */
export const markMsMax = 10_000;
export const collectPauseMs = 300;
/** Attempts to collect the changes up to one mark, and failed marks until the log counts as having a gap. */
export const collectTries = 10;
export const marksBeforeGap = 3;
/** How long a peer may be silent while it sends changes. */
export const collectSilentMsMax = 20_000;
/** A gap costs a backup of the whole store, so the next one waits this long. */
export const newChainPauseMs = 10 * 60_000;

/** The manager keeps a series on its disk. The next one begins after this many bytes or pieces. */
export const seriesBytesMax = 2 ** 30;
export const seriesPiecesMax = 432;
/** How long a restore waits until the latest changes are in the repository, and for a backup of the store before them. */
export const saveNowMsMax = 3 * 60_000;
export const baseWaitMsMax = 30 * 60_000;
