/** The ports of instances, below the ephemeral range. */
export const portFrom = 20_000;
export const portTo = 31_999;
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
/** The size of the log tail that is searched for the reason of a failure, and the maximum length of the reason. */
export const errorTailBytesMax = 4_096;
export const errorLengthMax = 200;

/** How long the peer may take to make a connection for its runner. */
export const peerConnectMsMax = 10_000;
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
/** A point counts like a thousandth of the memory. All priorities stay between builds and data. */
export const oomPointsPerPriority = 2;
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
/** A cache of packages is emptied when it is larger, or when no build has used it for this long. */
export const packageCacheBytesMax = 2 * 1024 * 1024 * 1024;
export const packageCacheIdleMsMax = 14 * 86_400_000;
/** The time and the output of one measurement of folders. */
export const measureMsMax = 280_000;
export const measureOutputBytesMax = 16 * 1024 * 1024;
/** A process that belongs to no instance is looked at again after this time. */
export const foreignProcessMs = 60_000;

/** Linux gives clients their ports from here on. */
export const ephemeralPortFrom = 32_768;
/** A table of sockets is read in pieces of this size. */
export const tableReadBytes = 4_096;
/** The firewall learns of new ports at the first interval, and tries again after a failure at the second. */
export const firewallPollMs = 1_000;
export const firewallRetryMs = 10_000;
/** How long it remembers a refused attempt, a query of DNS, and another silent partner over UDP. Each set has `flowsMax` entries. */
export const closedPortSeconds = 5;
export const querySeconds = 10;
export const flowSeconds = 120;
export const flowsMax = 65_535;
/** Without a firewall, the first and the longest pause between searches for open ports, and how many are named. */
export const openPortsFirstMs = 2_000;
export const openPortsMsMax = 60_000;
export const openPortsMax = 8;
/** The runner, and with it the ingress, stands still while it makes the output pipes of a process. */
export const pipesMsMax = 5_000;
/** All secrets of one build. They are passed as variables, and Linux limits one of those to 128 KB. */
export const buildSecretBytesMax = 100 * 1024;
/** A shorter secret, or line of one, is not masked: it would hide ordinary output, and its places would reveal it. */
export const maskedLengthMin = 4;
/** The cause of a failure hides secrets of this length or more. Shorter values are mostly settings, such as a port. */
export const hiddenLengthMin = 8;
