import { diskReserveBytes } from '../data/index.ts';

/** How often the machine is searched for new versions of PostgreSQL. */
export const installationsMs = 5_000;
/** Connections of PostgreSQL. A standby needs at least as many as its primary, so the number is fixed. */
export const connectionsMax = 200;
/** The log that a primary keeps for absent standbys, at most, and its share of the disk. */
export const keptLogBytesMax = 1024 * 1024 * 1024;
export const keptLogShareMax = 0.1;
/** While all follow, a copy keeps as much log as its database is large, and at least this much. */
export const followedLogBytesMin = 64 * 1024 * 1024;
/** How often a primary releases the log that all have, and how often it may remove that by a checkpoint of its own. */
export const logReleaseMs = 1_000;
export const logCheckpointMs = 30_000;
/** A server that has not answered for this long counts as down. A query is given up after the second time. */
export const serverSilentMs = 2_000;
export const queryMsMax = 5_000;
/** A standby that has not replied for this long does not count. It replies each second. */
export const standbyReplyMsMax = 2_500;
/** A primary refuses clients after the first time without the records, if its standby is silent too. */
export const orderAgeMsMax = 10_000;
/** The interval at which the size of a database is measured. */
export const databaseSizeMs = 10_000;
/** The time for a clean shutdown of PostgreSQL. */
export const shutdownMsMax = 20_000;
/** The transfer of unlogged tables fails after this long without progress. The standby has that time for the log, too. */
export const unloggedStallMsMax = 20_000;
/** A standby has this much more time to write all of their files to its disk. */
export const unloggedSyncMsMax = 120_000;
/** After such a failure a primary serves for this long before the next attempt, which stops it again. */
export const moveRetryMs = 300_000;
/** The attempts to open its link. A standby that is not ready refuses each one after a second. */
export const unloggedDialsMax = 5;
/** The longest line of text in that transfer. */
export const unloggedLineBytesMax = 4_096;
/** A standby that exits this often in a row is copied again. */
export const standbyExitsMax = 3;
/** The files from before a restore or a forced failover stay for this long. */
export const oldLineageMs = 86_400_000;
/** The interval at which a backup or a restore looks for files that arrive. */
export const baseBackupPollMs = 1_000;
/** The interval between two marks in the backup folder, and the time in which a change reaches the repository. */
export const folderMarkMs = 10_000;
export const logUploadMs = 60_000;
/** How often an archiver asks whether an idle database has changed, and how many marks it remembers for that. */
export const changePollMs = 10_000;
export const knownMarksMax = 256;
/** A clock of a primary that goes back by more than this needs a new base backup. */
export const clockSetBackMsMax = 1_000;
/** Maximum number of base backups beyond `keep` in the backup folder. Failovers and wrong clocks add them. */
export const extraBasesMax = 50;
/** How long a mark may take to reach its archiver, and how often that checks. */
export const markMsMax = 30_000;
export const markPollMs = 50;
/** A full backup to the repository is due after this much log, or as much as the database has, if that is more. */
export const seriesLogBytesMin = 1024 * 1024 * 1024;
/** The largest piece of a base backup in the repository. A changed page makes restic send at most one again. */
export const basePieceBytes = 4 * 1024 * 1024;
/** The free space that a restore or a full backup leaves, and that below which the log for the repository is dropped. */
export const scratchReserveBytes = 2 * diskReserveBytes;
export const spoolReserveBytes = 1.5 * diskReserveBytes;
/** The interval at which the backup folder is probed, and the time after which it counts as hanging. */
export const backupFolderPollMs = 1_000;
export const backupFolderSilentMs = 15_000;
/** The number of backups that one restore tries, and of other databases that its refusal names. */
export const restoreAttemptsMax = 3;
export const namedBackupsMax = 3;
/** How long a base backup from a standby waits for the segment of the log in which it ends. */
export const lastSegmentMsMax = 60_000;

/** How long a session waits at the gate for a primary, and during a planned move. */
export const gateWaitMs = 10_000;
export const heldSessionMsMax = 30_000;
/** Sessions at one gate, the time for a login, and the size of its messages. */
export const gateSessionsMax = 1_000;
export const loginMsMax = 10_000;
export const loginBytesMax = 10_000;
/** The gate reads this much of a message. It passes on the rest unread. */
export const inspectedBytesMax = 64 * 1024;
/** A session with more bytes of prepared statements and settings is closed instead of moved. */
export const sessionStateBytesMax = 16 * 1024 * 1024;
/** A clock that is wrong after a boot is expected to be corrected within this time. */
export const clockSettleMs = 3_600_000;

/** The time for the trial of an image, and for its init scripts. */
export const imageTrialMsMax = 300_000;
export const creationMsMax = 3_600_000;
/** How often the settings of `ALTER SYSTEM` are compared, and the size of their file. */
export const systemSettingsMs = 1_000;
export const systemSettingsBytesMax = 256 * 1024;
/** How often a standby compares the sizes of its files with those of the primary, and how soon it confirms a finding. */
export const pageCheckMs = 60_000;
export const pageRecheckMs = 10_000;
/** The same for a finding about the primary, whose writes may overwrite the good pages meanwhile. */
export const primaryRecheckMs = 2_000;
/** The pages that it reads meanwhile, of each file and of all. */
export const sampledPagesPerFile = 16;
export const sampledPagesMax = 2_000;
/** How often a server looks whether the client of a running statement is still there. */
export const clientCheckMs = 200;

/** A local backup fetches the log after this many bytes, and a smaller change after this time. */
export const localFetchBytes = 32 * 1024 * 1024;
export const localFetchMs = 5 * 60_000;
/** The longest pause after a failure of a local backup. A restore point may wait for it. */
export const localRetryMsMax = 4_000;
