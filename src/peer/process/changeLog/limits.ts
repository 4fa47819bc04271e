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
/** The first such pause. A deployment may wait for it. */
export const firstCollectPauseMs = 30;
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

/** The archiver of the stores collects their changes this often, and another peer takes over after the second time. */
export const localCollectMs = 60_000;
export const localArchiverAbsentMs = 60_000;
/** A new local base backup is due after this many bytes of changes, or as many as the last one has, if that is more. */
export const localChangesBytesMin = 256 * 2 ** 20;
/** The first and the longest pause after a failure of the local backups. A restore point may wait for them. */
export const localRetryMs = 1_000;
export const localRetryMsMax = 10_000;
