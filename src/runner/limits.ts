/** Ports of instances, below those that the system gives to connections. */
export const portFrom = 20_000;
export const portTo = 31_999;
/** How often an instance is asked whether it answers, while it starts and later, and how long it may take to answer. */
export const startupCheckMs = 200;
export const healthCheckMs = 2_000;
export const healthCheckMsMax = 2_000;
/** An instance that answers wrongly for this time has failed to start. */
export const faultyMsMax = 4_000;
/** An instance that no request reaches is ready when it has run for so long. */
export const workerMs = 5_000;
/** Wrong answers in a row after which an instance gets no more requests. */
export const failuresMax = 3;
/** An instance that was ready and has not answered at all for so long is ended, and started again. */
export const hungMsMax = 60_000;
/** An instance that ends is started again after this time, doubled with each failure, up to the second one. */
export const restartFirstMs = 1_000;
export const restartMsMax = 60_000;
/** An instance that ran for so long begins anew with the pauses. */
export const stableMs = 300_000;
/** How long the instances of a peer that has died may take to end, and how often that is checked. */
export const orphanMsMax = 5_000;
export const orphanPollMs = 100;
/**
 * Programs that outlive a command may keep its output open. The rest of its own output arrives within this time, not
 * counting the time that a slow client takes.
 */
export const outputMsMax = 1_000;
export const outputPollMs = 100;
/** The log of an instance: size and number of its files. */
export const logBytesMax = 10 * 1024 * 1024;
export const logFilesMax = 5;
/** How long logs stay after an instance or a run has ended, how many of each service and job, and how often that is checked. */
export const keptLogMs = 86_400_000;
export const keptLogsMax = 10;
export const logCleanupMs = 60_000;
/** Interval at which the access log is written, and maximum length of a path in it. */
export const requestLogMs = 250;
export const pathShownMax = 500;
/** The end of a log that is searched for the reason of a failure, and the length of that. */
export const errorTailBytesMax = 4_096;
export const errorLengthMax = 200;

/** Browsers open connections before they need them. One that says nothing is closed after this time. */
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
/** Socket.IO sessions that an ingress remembers, and how much of a handshake is searched for the session ID. */
export const sessionsMax = 100_000;
export const handshakeBytesMax = 1_024;
/** How long a request waits for an instance that is ready. */
export const readyMsMax = 10_000;
export const readyPollMs = 50;
/** How long another peer may take to accept a connection. */
export const connectMsMax = 2_000;
/** Idle connections to instances are closed before the instance does it. */
export const idleMsMax = 1_000;
/** The first requests of an instance say nothing about its speed. */
export const warmRequests = 20;
/** An instance that ends has answered everything, and has not been asked for this time. */
export const lingerMs = 1_500;
export const drainPollMs = 50;
export const drainMsMax = 30_000;
/** Within this time the connections that would stay open are closed, so that their clients do not come back together. */
export const streamsMs = 45_000;

/** How long requests may take to end when their peer has ended. */
export const closeMsMax = 4_000;

/** How often the processes of instances are measured. */
export const measureMs = 2_000;
/** How soon failed answers are reported. */
export const failurePollMs = 250;
/** An instance that uses more memory than it asked for is restarted after so many measurements. */
export const measuresMax = 5;
/** An instance that uses this multiple of its memory is killed at once. */
export const hardMemoryFactor = 1.5;
/** A peer whose disk has less room gets no instances. */
export const freeDiskBytesMin = 1024 * 1024 * 1024;
/** Shorter files are not compressed: they fit into one packet. */
export const compressedBytesMin = 1_024;

/** How often it is checked whether processes have ended, and how often SIGKILL is repeated for those that fork. */
export const exitPollMs = 50;
export const killRoundsMax = 20;
/** Timeout of a program that finds out what the machine can do. */
export const probeMsMax = 30_000;
/** The `nice` value of builds and installations: a third of the usual share. With less they starve on a busy machine. */
export const buildNiceness = 5;
/** Timeout of an installation, and how much of its output an error quotes. */
export const installMsMax = 1_800_000;
export const installErrorLengthMax = 500;
