/*
 * The first bytes of a backup. The number is the version of the format. It increases when older versions could not read
 * it. All have the same length.
 */

/** A backup without records of the system. */
export const archiveMagic = 'selfman backup 2\n';
/** A backup with `records`. Older versions would take such a piece for damage. */
export const archiveMagicWithRecords = 'selfman backup 3\n';
/** A backup of a system whose feature level allows streams, with or without `records`. */
export const archiveMagicWithStreams = 'selfman backup 4\n';
/** The same for a level that allows long keys, fields that expire, and functions. */
export const archiveMagicWithFieldExpiries = 'selfman backup 5\n';
/** The formats that this version reads. The first one had no collections. */
export const archiveMagics = [
  'selfman backup 1\n',
  archiveMagic,
  archiveMagicWithRecords,
  archiveMagicWithStreams,
  archiveMagicWithFieldExpiries,
] as const;
/** Approximate size of a piece. A single larger value gets a piece of its own. */
export const pieceBytesGoal = 256 * 1024;
/** Maximum length of a piece: the largest key and value with their overhead. */
export const pieceBytesMax = 16 * 1024 * 1024;
/** Maximum length of the address of a repository. */
export const addressLengthMax = 2_048;
/** How often the running time is stored: after this time, or after this share of the interval of backups. */
export const runTimeSaveMsMax = 5 * 60_000;
export const runTimeSaveShare = 0.01;
/** The share of an interval by which a backup may go before its time. It absorbs the jitter of regular backups. */
export const retentionJitterShare = 0.05;
/** A backup folder has at most this many times `keep` backups of the store, however often its clock is wrong. */
export const folderKeepFactorMax = 2;
/** The longest time between two prunings. Busy databases add a snapshot every minute. */
export const pruneMsMax = 6 * 3_600_000;
/** After this time a pruning no longer waits for a round, which may take longer than its interval. */
export const pruneDelayMsMax = 24 * 3_600_000;
/** Maximum number of snapshots on one command line of restic. */
export const forgottenMax = 2_000;
/** The least time between two uploads of the log of a database. With the upload itself that is about a minute. */
export const changedUploadMs = 50_000;
/** The time between two uploads of the log of an idle database. Each costs about 30 requests, with its removal. */
export const idleUploadMs = 2 * 3_600_000;
/** The period of the budget of test restores. Each part gets one in this time, whatever that costs. */
export const trialPeriodMs = 30 * 24 * 3_600_000;
/** The budget if the policy names none. */
export const trialBytesDefault = 100 * 2 ** 30;
/** How far test restores may be ahead of their budget. So those of a small system are retried at once. */
export const trialAdvanceMsMax = 12 * 3_600_000;
/** Changes that were uploaded up to this long before a backup of the store count as its continuation, because clocks differ. */
export const baseMarginMs = 10 * 60_000;

/** The parts of a round usually begin their backups within this time after the store. */
export const roundBeginMsMax = 10 * 60_000;

/** New objects are locked after this time, or after this share of the protected time. */
export const protectionPauseMsMax = 15 * 60_000;
export const protectionPauseShare = 1 / 8;
/** A lock lasts this share longer than the protected time, so it is renewed about twice in that time. */
export const lockReserveShare = 0.5;
/** Maximum lead of the clock of a bucket over that of a peer which sets locks. */
export const bucketLeadMsMax = 3_600_000;

/** The running time for which a weekly and a monthly backup count. */
export const weekMs = 7 * 86_400_000;
export const monthMsMin = 28 * 86_400_000;

/** The time between two interim backups of a volume. The least leaves five of 15 minutes for the upload. */
export const interimPauseMsMin = 10 * 60_000;
export const interimPauseMsMax = 24 * 3_600_000;
/** That time is also this many times their processor time, so they take a tenth of a core. */
export const interimCostFactor = 10;
/** This many of the newest stay, and one for each of that many hours. */
export const interimsKept = 18;
export const interimHoursKept = 24;
export const interimHourMs = 3_600_000;
