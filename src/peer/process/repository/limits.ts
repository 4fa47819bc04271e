/** The length of the password of a repository. */
export const passwordBytes = 32;
/** How often a peer reads the record of the repository, and the manager looks for work. */
export const repositoryTickMs = 3_000;
/** How often the manager looks whether the records have changed enough for a backup of their own. */
export const recordsCheckMs = 20_000;
/** How often the manager asks whether the repository is there. A log counts as late after more than twice that time. */
export const probeMs = 2 * 60_000;
/** The pause after a probe that has failed. The problem stays until the next one. */
export const probeRetryMs = 30_000;
/** The least time between two test restores of a video or an image. Its files never change, and are large. */
export const unchangedCheckMs = 7 * 24 * 3_600_000;
/** Expired snapshots that wait longer than this for their removal are a backlog. */
export const backlogMs = 3_600_000;
/** The protection is late after this time without a pass. */
export const protectionLateMs = 2 * 3_600_000;
/** The space that scratch files leave to the store. */
export const scratchReserveBytes = 512 * 2 ** 20;
/** Maximum size of a request of a recovery. */
export const recoveryBytesMax = 64 * 1024;
/** How long an interrupted restore is reported. */
export const unfinishedKeptMs = 7 * 86_400_000;
