/** How long restic may take to open or list a repository. Newer versions would retry for a quarter of an hour. */
export const listMsMax = 90_000;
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
/** Maximum number of snapshots on one command line. */
export const forgottenMax = 2_000;
/** How much one pruning may rewrite. Backups wait meanwhile. */
export const repackedMax = '500M';
/** How often a read begins before a missing file counts as damage. One pruning can break two attempts. */
export const readAttemptsMax = 3;
