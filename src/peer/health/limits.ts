export const secondMs = 1_000;
export const minuteMs = 60 * secondMs;
export const dayMs = 24 * 60 * minuteMs;

/** Maximum length of a cause, and the number of names in it. */
export const causeLengthMax = 700;
export const namesShownMax = 5;

/** A disk is full below the first amount of free bytes. It is filling below the second, or above this used share. */
export const fullDiskBytes = 256 * 2 ** 20;
export const fillingDiskBytes = 2 ** 30;
export const fillingDiskShare = 0.9;
/** A sync time that is slow whatever the other disks need, and one after which the disk hangs. */
export const slowSyncMs = 100;
export const hangingSyncMs = 10 * secondMs;

/** The number of intervals over which processor time is judged. */
export const processorIntervals = 3;
/** A machine is overloaded with this many runnable threads for each core. */
export const runnablePerCoreMax = 4;
/** It is also overloaded if the peer waits for a core this share of the time, and this many times as long as it runs. */
export const waitShareMax = 0.5;
export const waitPerRunMax = 4;
/** The runner hangs after this time without a heartbeat. */
export const runnerSilentMs = 15 * secondMs;

/** The number of recent intervals with traffic that are judged. */
export const judgedIntervals = 6;
/** Traffic fails if this many of them are bad, they span this time, and the last one is recent. A failover is shorter. */
export const badIntervalsMin = 3;
export const badSpanMsMin = 14 * secondMs;
export const badAgeMsMax = 2 * minuteMs;
/** An interval is bad above these shares of failed requests, of abandoned ones, and of slow commands. */
export const failedShareMax = 0.05;
export const abandonedShareMax = 0.2;
export const slowShareMax = 0.01;
export const slowCommandMs = 500;
/** The number of stalled requests from which a service hangs. */
export const stalledRequestsMin = 3;

/** An instance crashes if it has restarted this often after a short run, until it outlasts that run by the margin. */
export const crashRestartsMin = 3;
export const shortRunMs = 2 * minuteMs;
export const crashMarginMs = 20 * secondMs;
export const rolloutMsMax = 30 * minuteMs;
/** A copy of a folder that is older does not keep up. */
export const folderLagMsMax = 30 * secondMs;
/** The time that the backup of a database may take beyond twice its interval. */
export const backupGraceMs = 15 * minuteMs;
/** An operator has this long to replace a given certificate. The system renews its own much earlier than the second. */
export const givenExpiryMs = 14 * dayMs;
export const orderedExpiryMs = dayMs;

/** An alert is resolved when its condition has been absent for this long. */
export const resolveAfterMs = 12 * secondMs;
/** If the condition returns within this time, its next alert is resolved only after the same time. */
export const flappingHoldMs = 75 * secondMs;
/** The delay of an alert whose kind only a newer peer knows. */
export const newerKindAfterMs = minuteMs;
/** Maximum number of alerts at once. Further ones wait for a place. */
export const alertsMax = 2_000;
/** Maximum number of conditions that a peer reports about its machine. The most severe ones are kept. */
export const machineConditionsMax = 50;
/** How far the log of a database in the repository may be behind. */
export const savedLogMsMax = 5 * minuteMs;
/** The size of a cell, as a share of that at which it is split even between the keys of a script. */
export const ceilingShareMax = 0.5;
/** A clock that differs by more from the others is wrong. Clocks that follow NTP differ by milliseconds. */
export const clockOffsetMsMax = 10 * secondMs;

/** A volume is filling above this share of its inodes or its limit. */
export const fillingVolumeShare = 0.85;
/** Less than this may be writes that are still in memory. */
export const preallocatedBytesMin = 64 * 1024 * 1024;

/** The end of the security updates of a program is announced this early. */
export const supportWarningMs = 120 * dayMs;
/** A token is reported from this long before its expiry until as long after it, if it was made for more than both. */
export const tokenExpiryMs = 14 * dayMs;
/** The free space of a disk is sampled this often in a day of uptime, and kept for this many days. */
export const diskSamplesPerDay = 24;
export const diskSampleDays = 8;
/** A forecast needs the losses of this many days. A disk that will be full within the second number is reported. */
export const diskLossesMin = 2;
export const diskTrendDaysMax = 14;
