/** A copy is late if it lacks SQLite commits, or other writes, of this age. */
export const lateCommitsMs = 5_000;
export const lateFilesMs = 20_000;
/** A copy that has all commits may still take over while large files are on their way, up to this age. */
export const takeoverFileLagMsMax = 15 * 60_000;
/** A request that may write waits until a copy has confirmed a round that began at most this long before it. */
export const requestLeadMsMax = 2_000;
/** How long a job or a command waits for its folder. */
export const runWaitMsMax = 120_000;
/** Replaced files stay for the first time, and are looked through at the second interval. */
export const replacedKeptMs = 86_400_000;
export const replacedPollMs = 600_000;
/** How long a copy reports that it had no room for replaced files. */
export const noRoomShownMs = 3_600_000;
/** Maximum length of a problem that the copier reports. */
export const problemLengthMax = 500;
/** The mirror for backups is removed after this time without a repository. A peer that starts knows none at first. */
export const repositoryGoneMs = 60_000;
/** The search for databases: its levels of folders, its folders, the entries of each, and the pauses between searches. */
export const engineSearchDepth = 4;
export const engineSearchFoldersMax = 1_000;
export const engineSearchEntriesMax = 200;
export const engineSearchMs = 1_000;
export const engineSearchMsMax = 60_000;
/** The size of the file that records the layout of a list of folders. */
export const layoutBytesMax = 4_096;
/** The interval at which a folder in use is synced. With the time for the sync, a power loss takes up to 2 s of writes. */
export const folderSyncMs = 1_000;
/** The kernel reports a failed write only once, and the next sync succeeds without it. So its problem stays this long. */
export const diskErrorKeptMs = 3_600_000;
/** The time in which a test restore must load its dumps. */
export const trialMsMax = 12 * 3_600_000;
/** How long it waits for the server of a dump, which may just be starting after a move. */
export const trialServerMsMax = 120_000;
/** A write reaches the device of a volume within this time, also without a sync. Linux takes up to 35 s. */
export const writebackMsMax = 60_000;
/** A new primary serves for this long before its first interim backup. */
export const firstInterimMsMin = 60_000;
/** The processor time of a backup, in that of restic. The volume process and the kernel deliver what it reads. */
export const resticCostFactor = 2;
