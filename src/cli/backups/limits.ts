/** How long a peer may take to list the repository. It goes on afterwards, so the next request is faster. */
export const snapshotListMsMax = 290_000;
/** How often `backups now` asks for the state. */
export const roundPollMs = 1_000;
/** How long a problem must last until `backups now` gives up. It may be left from an earlier attempt. */
export const problemMsMax = 45_000;
/** Maximum size of a recovery file. */
export const recoveryFileBytesMax = 64 * 1024;
/** A recovery sends records once it has this many bytes, or this many records. */
export const recordBatchBytes = 512 * 1024;
export const recordBatchMax = 200;
/** A recovery waits this long for its images, and longer by their size at this rate. */
export const imagesMsMin = 120_000;
export const imageBytesPerMsMin = 1_000;
