/** How long a point waits for an obstacle that may pass, such as a failover: if a change needs it, and otherwise. */
export const obstacleMsMax = 2 * 60_000;
export const hurriedMsMax = 5_000;
/** It says why it waits after this long. */
export const silentWaitMs = 2_000;
/** The pause between two looks at data that it has named. */
export const obstaclePollMs = 250;
/** How long a local backup may take to fetch the log up to a point. */
export const localSaveMsMax = 60_000;
/** One look at the reports counts at most this long, because a late response of the store is no fault of the data. */
export const surveyMsMax = 500;
/** The pause between two reads of the reports, while writes are held. */
export const holdPollMs = 20;
/** Data is left out after it has spoiled this many attempts: if a change needs it, and otherwise. */
export const spoiledAttemptsMax = 8;
export const hurriedAttemptsMax = 2;
/** A restore that has changed nothing yet fails after this long without a peer. */
export const breakMsMax = 60_000;
/** The request for the restore of one part waits this long for its point, before its client repeats it. */
export const pointWaitMsMax = 60_000;
/** How long the instances of an application get to stop. */
export const stopMsMax = 5 * 60_000;
/** The same for the report of an instance that has just started. */
export const quietMs = 1_000;
/** How long a restore waits for the primary of a volume, before it replaces anything. */
export const primaryWaitMsMax = 5 * 60_000;
/** The plan of a restore names each backup of a volume that is further than this from its moment. */
export const backupGapMsMax = 60_000;
/** The pause between two sweeps. `pointSweepsMax` counts them. */
export const pointSweepMs = 3_600_000;
/** A restore says that it waits for the repository after this long. */
export const slowRepositoryMs = 10_000;
/** The tolerance of a restore to a time: a duration, or a share of the requested distance, whichever is larger. */
export const overshootMsMax = 60_000;
export const overshootShareMax = 0.2;
