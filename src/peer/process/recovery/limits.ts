/** A recovery stores records once it has this many bytes, or this many records. */
export const recordBatchBytes = 512 * 1024;
export const recordBatchMax = 200;
/** A recovery waits this long for its images, and longer by their size at this rate. */
export const imagesMsMin = 120_000;
export const imageBytesPerMsMin = 1_000;
/** It waits this long until all peers have the key of the old system. */
export const rotationMsMax = 10 * 60_000;
/** A step that fails is tried this often. The same command then continues the recovery. */
export const recoveryAttemptsMax = 2;
