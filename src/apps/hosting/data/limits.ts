/** The oldest version of PostgreSQL that works. */
export const postgresMajorMin = 13;
/** The number of copies, if there are enough peers. */
export const copiesWanted = 3;

/** The pause between two passes: during a change, otherwise, and while no application has data. */
export const busyDataTickMs = 80;
export const dataTickMs = 300;
export const idleDataTickMs = 3_000;
/** All peers read from one leader, so the pause grows with their number. */
export const dataTickMsPerPeer = 10;
/** How often a peer repeats its report, and the age from which a report does not count. */
export const dataReportMs = 2_000;
export const staleReportMs = 8_000;
/** From this age of a report on, its peer is watched closely. */
export const lateReportMs = 5_000;
/** After a longer time without the store, a peer starts to measure all durations again. */
export const blindMsMax = 4_000;
/** How long the first placement waits for peers that have not reported. */
export const dataPeersKnownMs = 5_000;
/** The same for a database that would get too few copies. Its version is final, and the late peers may lack it. */
export const versionsKnownMs = 30_000;
/** How long peers answer a survey, and how long they remember that data was deleted. */
export const surveyMs = 15_000;
export const deletedKeptMs = 90 * 86_400_000;

/** The named standby takes over after the peer of the primary was absent, or its PostgreSQL was down, for this long. */
export const primaryAbsentMs = 1_000;
export const primaryDownMs = 5_000;
/** A planned move waits this long for open transactions, and is given up after the second time. */
export const drainSessionsMs = 10_000;
export const moveMsMax = 30_000;
/** A damaged primary waits this long for them. If its move fails, it serves for the second time before the next attempt. */
export const yieldSessionsMs = 500;
export const yieldRetryMs = 120_000;
/** Another standby is named after the named one was silent for this long. */
export const standbySilentMs = 1_000;
/** A standby replaces the named one after it was better for this long. Its round trip must be below this share. */
export const betterStandbyMs = 5_000;
export const nearerStandbyShare = 0.8;
/** How long a primary waits for a standby before it continues alone: usually, and in a new database or a hand-over. */
export const aloneAfterMs = 5_000;
export const firstStandbyMsMax = 30_000;
/** The same for a volume that has lost its named standby. Its flushes have waited 4 s by then, and may wait 10 s. */
export const volumeAloneAfterMs = 2_000;
/** From this many machines on, commits wait for a standby. With fewer, the loss of one machine would stop them. */
export const awaitingMachinesMin = 3;
/** A standby with less free space stops following, or is about to. Waiting for it would also stop the deletions that help. */
export const standbyRoomBytesMin = 384 * 1024 * 1024;
/** A copy whose peer is absent, or that fails, is replaced after this time. */
export const replaceCopyMs = 60_000;
/** A peer gets a copy only if this much space remains. Below it a primary moves to a standby with twice as much. */
export const roomBytesMin = 1024 * 1024 * 1024;
/** A restore needs this much free space on each copy, besides the size of the database. */
export const restoreReserveBytes = roomBytesMin / 2;
/** How long a restored database waits for the backup of the one that it replaces. */
export const catchUpMsMax = 60_000;
/** The same for its last commits, while it refuses clients. */
export const closingMsMax = 30_000;
/** A running restore notes this often that it goes on. It fails after a break of the second time. */
export const restoreAliveMs = 15_000;
export const restoreBreakMsMax = 60_000;
/** Another peer takes over the restore of a database after its peer was absent for this long. */
export const restorerAbsentMs = 5_000;
/** The number of databases that a record remembers as the sources of its restores. */
export const ancestorsMax = 8;

/** The conversion of a folder fails after its peer was absent for this long. */
export const holderAbsentMs = 10_000;
/** An instance waits this long for a copied folder to come from a running peer. Then it goes to that peer. */
export const folderPatienceMs = 20_000;
/** A copy of a folder in use is outdated after it was disconnected for this long. */
export const outdatedCopyMs = 5_000;
/** From this version on, a database of PostgreSQL can sort with ICU, and records its version. */
export const icuMajorMin = 15;

/** The copies of volumes on one peer. Each mounted one takes a thread and a loop device. */
export const volumesMax = 200;
/** An instance usually goes to its volume. If it still waits on another peer after this time, the volume goes there. */
export const claimPatienceMs = 15_000;
/** A volume that cannot be mounted moves to its named standby after this time. */
export const unmountableMsMax = 30_000;

/** A database falls asleep after nothing has needed it for this long. After the second time a slow start is a failure. */
export const restAfterMs = 2_000;
export const wakingMsMax = 30_000;
/** This many databases of sleeping applications run at a time for backups and repairs. Further ones wait at most so long. */
export const upkeepMax = 4;
export const upkeepWaitMsMax = 600_000;
/** The first base backup after a restore waits at most this long for a clock that is behind (PG-19). */
export const baseDelayMsMax = 60_000;
