/** How long a point waits for data that is not ready, such as a database during a failover. It then leaves that out. */
export const readyMsMax = 10_000;
/** One look at the reports counts at most this long, because a late response of the store is no fault of the data. */
export const surveyMsMax = 500;
/** The pause between two reads of the reports, while writes are held. */
export const holdPollMs = 20;
/** Data is left out after it has spoiled this many attempts. */
export const spoiledAttemptsMax = 2;
/** The point that undoes a requested restore gets this many times the wait and the attempts. */
export const undoPatience = 4;
/** A point, or a restore that has changed nothing yet, fails after this long without a peer. */
export const breakMsMax = 60_000;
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
