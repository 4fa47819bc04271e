/** The ports of instances, below the ephemeral range. */
export const portFrom = 20_000;
export const portTo = 31_999;
/** The interval of health checks during startup and afterwards, and their timeout. */
export const startupCheckMs = 200;
export const healthCheckMs = 2_000;
export const healthCheckMsMax = 2_000;
/** An instance whose health checks return errors for this time has failed to start. */
export const faultyMsMax = 4_000;
/** The same for a status from 400 to 499, which some servers send until they have loaded their routes. */
export const refusedMsMax = 30_000;
/** A worker, which has no health check, is ready after running for this time. */
export const workerMs = 5_000;
/** Consecutive failed health checks after which an instance gets no more requests. */
export const failuresMax = 3;
/** An instance that was ready and has not responded at all for this time is restarted. */
export const hungMsMax = 60_000;
/** The first and the longest delay before a restart. The delay doubles with each failure. */
export const restartFirstMs = 1_000;
export const restartMsMax = 60_000;
/** The restart delay is reset after an instance has run for this time. */
export const stableMs = 300_000;
/** The grace period for the instances of a dead peer, and the interval at which they are polled. */
export const orphanMsMax = 5_000;
export const orphanPollMs = 100;
/**
 * Processes that outlive a command may keep its output open. Its own remaining output arrives within this time, not
 * counting waits for a slow client.
 */
export const outputMsMax = 1_000;
export const outputPollMs = 100;
/** The log of an instance: size and number of its files. */
export const logBytesMax = 10 * 1024 * 1024;
export const logFilesMax = 5;
/** Retention of logs after an instance or a run has ended: time, number per service or job, and cleanup interval. */
export const keptLogMs = 86_400_000;
export const keptLogsMax = 10;
export const logCleanupMs = 60_000;
/** Interval at which the access log is written, and maximum length of a path in it. */
export const requestLogMs = 250;
export const pathShownMax = 500;
/** The minimum time between two exceptions of the ingress in the log. */
export const faultLogMs = 10_000;
/** The size of the log tail that is searched for the reason of a failure, and the maximum length of the reason. */
export const errorTailBytesMax = 4_096;
export const errorLengthMax = 200;

/** Browsers open connections before they need them. One that sends nothing is closed after this time. */
export const silentMsMax = 60_000;
/** Timeout for the head of a request, and how often it is checked. */
export const headersMsMax = 30_000;
export const headersPollMs = 1_000;
/** An idle connection of a client stays open longer than the 60 s of common load balancers. */
export const keepAliveMs = 65_000;
/** Idle time after which TCP keep-alive probes a connection. */
export const tcpProbeMs = 60_000;
/** Maximum size of the head of a request and of a response. */
export const requestHeaderBytesMax = 64 * 1024;
export const responseHeaderBytesMax = 128 * 1024;
/** HTTP/2: flow-control windows for uploads, parallel requests, and the memory of a connection in MB. */
export const streamWindowBytes = 4 * 1024 * 1024;
export const connectionWindowBytes = 16 * 1024 * 1024;
export const streamsMax = 128;
export const connectionMegabytesMax = 64;
/** Requests of one HTTP/1.1 connection that wait for the responses before them. */
export const pipelinedMax = 512;
/** Socket.IO sessions that an ingress remembers, and how much of a handshake is searched for the session ID. */
export const sessionsMax = 100_000;
export const handshakeBytesMax = 1_024;
/** Maximum number of open HTTP requests for video. */
export const videoRequestsMax = 5_000;
/** How long a request waits for an instance that is ready. */
export const readyMsMax = 10_000;
/** The same while the only instance moves to another peer as planned. */
export const movingMsMax = 60_000;
export const readyPollMs = 50;
/** How long another runner may take to answer on an open stream. */
export const connectMsMax = 2_000;
/** How long the peer may take to make a connection for its runner. */
export const peerConnectMsMax = 10_000;
/** The streams to one peer that are being opened at once, and those that wait for their turn. */
export const handshakesMax = 48;
export const waitingStreamsMax = 20_000;
/** The interval at which the runner tells its peer which channels have streams. */
export const streamUseMs = 2_000;
/** Idle connections to other peers stay longer than those to instances, because a new one takes four round trips. */
export const peerIdleMsMax = 30_000;
/** The weight of the newest response in the mean latency of an instance. */
export const latencyWeight = 0.1;
/** Idle connections to instances are closed before the instance closes them. */
export const idleMsMax = 1_000;
/** The first requests of an instance are not counted in its latency. */
export const warmRequests = 20;
/** A draining instance stops when its requests are complete and no new one has arrived for this time. */
export const lingerMs = 1_500;
export const drainPollMs = 50;
export const drainMsMax = 30_000;
/** The same while the peer hands over its work. Without a limit, any client could prevent an upgrade. */
export const patientDrainMsMax = 5 * 60_000;
/** Long-lived connections are closed spread over this time, so that their clients do not reconnect together. */
export const streamsMs = 45_000;

/** The time that open requests get to complete after the peer has exited. */
export const closeMsMax = 4_000;

/** How often the processes of instances are measured. */
export const measureMs = 2_000;
/** The interval at which new failed responses are reported. */
export const failurePollMs = 250;
/** An instance that exceeds its memory in this many consecutive measurements is restarted. */
export const measuresMax = 5;
/** An instance that uses this multiple of its memory is killed at once. */
export const hardMemoryFactor = 1.5;
/** The processes and threads of an instance, a database, a command or a build. */
export const tasksMaxDefault = 8_192;
/**
 * The largest share that one of them gets of the kernel's tasks, and of those of the peer's unit. By default the kernel
 * gives all containers together half of its tasks.
 */
export const kernelTaskShareMax = 0.25;
export const unitTaskShareMax = 0.5;
/** The memory that a workload without a limit leaves for the peer, and the largest share of the machine for that. */
export const peerMemoryBytes = 512 * 1024 * 1024;
export const peerMemoryShareMax = 0.25;
/** The values of `oom_score_adj`. When memory runs out, the kernel kills builds first, and the peer, with 0, last. */
export const oomScores = { build: 1_000, instance: 500, data: 250 } as const;
/** A peer with less free disk space gets no instances. */
export const freeDiskBytesMin = 1024 * 1024 * 1024;
/** Shorter files are not compressed: they fit into one packet. */
export const compressedBytesMin = 1_024;

/** The interval at which stopping processes are polled, and how often SIGKILL is repeated for processes that fork. */
export const exitPollMs = 50;
export const killRoundsMax = 20;
/** After a suspension, a parent that stops itself within the first time is resumed again, at the second interval. */
export const resumeMsMax = 10_000;
export const resumePollMs = 100;
/** Timeout of a program that probes the features of the machine. */
export const probeMsMax = 30_000;
/** The `nice` value of builds and installations: a third of the usual share. With less they starve on a busy machine. */
export const buildNiceness = 5;
/** Timeout of an installation, and how much of its output an error quotes. */
export const installMsMax = 1_800_000;
export const installErrorLengthMax = 500;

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
/** With less free space a primary accepts only reads. With half as much a standby stops. */
export const diskReserveBytes = 256 * 1024 * 1024;
/** The interval at which a server is polled: during a change, and otherwise. */
export const busyServerPollMs = 25;
export const serverPollMs = 250;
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
/** A standby that exits this often in a row is copied again. */
export const standbyExitsMax = 3;
/** The first and the longest pause after a failure of a copy or a backup. */
export const dataRetryMs = 500;
export const dataRetryMsMax = 15_000;
/** The files from before a restore or a forced failover stay for this long. */
export const oldLineageMs = 86_400_000;
/** The interval at which an archiver looks for work, and at which a backup or a restore looks for files that arrive. */
export const archiverPollMs = 250;
export const baseBackupPollMs = 1_000;
/** The first and the longest pause after a failed base backup. Each attempt reads the whole database. */
export const baseRetryMs = 15_000;
export const baseRetryMsMax = 3_600_000;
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
/** How long a large step of one backup may hold up that of another. */
export const backupTurnMsMax = 180_000;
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

/** How long an instance waits for a new database. */
export const newDatabaseMsMax = 300_000;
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
/** A link between peers: how long the other side waits until it can accept it, and the pause before the next attempt. */
export const linkWaitMs = 1_000;
export const linkPollMs = 20;
export const linkRetryMs = 100;
/** The time for the last update of the copies of folders after the peer has exited. */
export const lastUpdateMsMax = 3_000;

/** How often the runner tells its peer that it responds, with the outcomes of requests. */
export const heartbeatMs = 2_500;
/** A client that leaves after this time without a response has given up. */
export const abandonedAfterMs = 1_500;
/** A request without a response has stalled after this time. Long polls usually end within a minute. */
export const stalledAfterMs = 70_000;
/** The longest long poll for which that time is raised. */
export const longPollMsMax = 900_000;
/** Open connections at one port of a TCP service on one peer. */
export const tcpConnectionsMax = 20_000;
/** How often a public port that is in use is tried again. */
export const publicPortRetryMs = 2_000;

/** The connections that wait to be accepted at a port. The kernel drops further ones, which costs their clients a second. */
export const listenBacklog = 4_096;
/** A cache of packages is emptied when it is larger, or when no build has used it for this long. */
export const packageCacheBytesMax = 2 * 1024 * 1024 * 1024;
export const packageCacheIdleMsMax = 14 * 86_400_000;
/** With less free space all caches are emptied. It lies above every limit at which work is refused. */
export const cacheReserveBytes = 2 * freeDiskBytesMin;
/** How often caches are checked, and the ports of ended applications are closed. */
export const cleanUpMs = 10_000;
/** The time and the output of one measurement of folders. */
export const measureMsMax = 280_000;
export const measureOutputBytesMax = 16 * 1024 * 1024;
/** A clock that is wrong after a boot is expected to be corrected within this time. */
export const clockSettleMs = 3_600_000;
