/** How long restic may take to open a repository, or for the next snapshot of a listing. Newer versions would retry for a quarter of an hour. */
export const listMsMax = 90_000;
/** The time limit of the request of a probe. After it, restic checks the repository. */
export const quickProbeMsMax = 10_000;
/** How long a backup may be without progress. */
export const stallMsMax = 10 * 60_000;
/** How long a restore or a pruning may take. They report no progress. */
export const transferMsMax = 24 * 3_600_000;
/** How long a backup waits for a lock, and how often it tries. The lock of a dead machine expires after 30 minutes. */
export const lockMsMax = 35 * 60_000;
export const lockRetryMs = 3_000;
/** How long an interrupted restic gets to remove its lock. */
export const cleanUpSeconds = 5;
/** Maximum size of the output of restic that is kept: a list of about 200,000 snapshots, and its errors. */
export const outputLengthMax = 128 * 2 ** 20;
export const errorsLengthMax = 16_384;
/** Maximum length of an error of restic in a message. */
export const reasonLengthMax = 300;
/** How much one pruning may rewrite. Backups wait meanwhile. */
export const repackedMax = '500M';
/** How often a read begins before a missing file counts as damage. One pruning can break two attempts. */
export const readAttemptsMax = 3;
/** A lock that has not been renewed for this long belongs to no running program. restic renews its own every 5 minutes. */
export const deadLockMs = 30 * 60_000;
/** Maximum number of notes of runs that may have left a lock. */
export const unfinishedRunsMax = 64;
/** The first version of restic with compression, and with the format of repositories that later versions create. */
export const resticVersionMin = { major: 0, minor: 14 } as const;
/** The first one with `restore --sparse`. */
export const sparseResticVersionMin = { major: 0, minor: 15 } as const;
