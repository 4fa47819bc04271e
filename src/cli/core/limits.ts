/* Timeouts and sizes of the commands. */

/** Timeout of an HTTP GET to a peer. */
export const responseMsMax = 3_000;
/** Timeout of an HTTP POST, which may change cells. */
export const workMsMax = 40_000;
/** How long `selfman redis` waits for a reply. */
export const redisReplyMsMax = 30_000;
/** Timeout of a Redis reply, after which the next peer is tried. Much shorter than `writerPatienceMs`. */
export const replyMsMax = 8_000;
/** Timeout for opening a connection to a peer. */
export const connectMsMax = 3_000;
/** Maximum size of a batch of commands. The writer waits for the replies after each batch. */
export const batchCommandsMax = 512;
export const batchBytesMax = 2 * 1024 * 1024;
/** How long writes are retried while no peer accepts them. */
export const writerPatienceMs = 30_000;
/** Pause before the next peer is tried. */
export const writeAgainMs = 200;
/** Maximum length of a line. The elements of one record of a backup fit, even if each byte is written as `\u0001`. */
export const lineBytesMax = 128 * 1024 * 1024;
/** How many invalid rows an import prints. Of the rest it prints the number. */
export const errorsShownMax = 10;
/** Number of recent keys of an import whose types are kept for checks: at least this many, at most twice as many. */
export const keysRememberedMax = 500_000;
/** An import stops checking after this number of invalid rows: its input may be endless. */
export const errorsCountedMax = 10_000;
/** Bytes from which the format of a file is recognized. */
export const headBytes = 4_096;
/** Input from a pipe is kept in memory up to this size. */
export const pipeMemoryBytesMax = 64 * 1024 * 1024;
/** Keys in one step of a scan of a Redis server, and the most elements in one page of a collection. */
export const scanKeys = 256;
export const scanElementsMax = 1_000;
/** Collections of a Redis server that are read at the same time, and the bytes of each after which it waits for its turn. */
export const collectionsAheadMax = 64;
export const aheadBytesMax = 16 * 1024;
/** Bytes of one read from a file. */
export const chunkBytes = 1024 * 1024;
/** Pause before `selfman watch` connects to the next peer after a stream has ended. */
export const watchRestMs = 500;
/** Refresh interval of `selfman ring --watch`. */
export const ringEveryMs = 1_000;
/** Refresh interval of progress lines. */
export const showEveryMs = 200;
/** Maximum number of peers of `selfman cluster`: each is named by a letter. */
export const clusterPeersMax = 26;
/** How often in a row a failed peer is restarted, and the pause before each restart. */
export const restartsMax = 5;
export const restartPauseMs = 1_000;
/** After running this long a peer gets all its restarts back. */
export const steadyMs = 60_000;
/** How long a new cluster waits until its cells have all their members, and the pause between checks. */
export const settleMsMax = 4_000;
export const settlePollMs = 100;
/** Time after which a peer that does not stop is killed. */
export const stopMsMax = 10_000;
export const portMax = 65_535;
/** Distances of the peer port and the HTTP port from the Redis port of a peer in a cluster. */
export const peerPortsAbove = 1_000;
export const httpPortsAbove = 2_000;
/**
 * How long `status --wait` waits for all repairs, the pause between checks, and how long the system must have stayed
 * without repairs.
 */
export const wholeMsMax = 600_000;
export const statusPollMs = 250;
/** Timeout for the health of the system, for which a peer waits several seconds if the store is slow. */
export const healthMsMax = 15_000;
export const wholeSteadyMs = 2_000;
/** How long it then waits for services without a ready instance. One that keeps failing must not hold it up. */
export const servicesMsMax = 30_000;
/** Number of peers that a login line names. */
export const contactsMax = 3;
/** How often a deployment checks whether it is done, and for how long. */
export const deployPollMs = 300;
export const deployMsMax = 7_200_000;
/** The pause before a change that waits for another operation is sent again. */
export const changeRetryMs = 1_000;
/** The output of a run is shown although the clock of its peer is behind by this much. */
export const clockDifferenceMsMax = 10_000;
/** A peer that has sent heartbeats during a build or a command counts as dead after this time without any. */
export const heartbeatMsMax = 120_000;
/** Maximum size of the list of files that git prints. */
export const gitBytesMax = 256 * 1024 * 1024;
/** The characters of git's error output that are kept. */
export const gitErrorLengthMax = 4_000;
/** How long a command waits until the peers begin to deploy a commit. */
export const requestWaitMsMax = 10 * 60_000;
/** How often the size of a checkout is measured while it grows. */
export const checkoutPollMs = 500;
/** All peers follow the end of a rollout within this time. */
export const peersFollowMs = 2_000;
/** Number of files that are named if all together are too large. */
export const largestShownMax = 5;
/** How many of the last lines of the logs are shown by default. */
export const logLinesDefault = 100;
/** How often new lines of logs are asked for. */
export const logPollMs = 500;
/** The ingress of a peer of `selfman cluster` has a port that is higher than its Redis port by this. */
export const ingressPortsAbove = 1_679;
/** Where a peer serves applications unless it is told otherwise. */
export const ingressDefault = '127.0.0.1:8080';
/** How long `apps promote` waits for the new primary. */
export const leadMsMax = 45_000;
/** How long `deploy` waits for the feature level that a file needs. */
export const featureLevelMsMax = 8_000;
/** The timeout for reading one log, which may have 10 MB and come over a slow link. */
export const logMsMax = 30_000;
/** How long a command that waits keeps asking peers that do not answer, and its longest timeout for one request. */
export const silenceMsMax = 300_000;
export const slowResponseMsMax = 30_000;
/** How long a restore waits for a database that is being created. */
export const newDatabaseMsMax = 180_000;
/** The largest Compose file, Dockerfile, or file with variables or a secret. */
export const projectTextBytesMax = 1024 * 1024;
/** `deploy` says why a container is not ready after this time. */
export const delayShownMs = 10_000;
/** Timeout for one segment of an exported video. */
export const videoPartMsMax = 120_000;
/** How long a peer may take to measure its folder. */
export const diskMsMax = 300_000;
/** How often `selfman console` checks that its peer answers. */
export const consoleCheckMs = 2_000;

/** `ssh` gives up on a machine that does not accept it in time, or misses three probes at this interval. */
export const sshConnectSecondsMax = 10;
export const sshAliveSeconds = 5;
export const sshErrorLengthMax = 2_000;

/** How often a command with a terminal tells its peer that it is still there. It also keeps the connection open. */
export const terminalPresenceMs = 3_000;
/** The open connections of `proxy`, and the time after which a new one tries another peer. */
export const proxyConnectionsMax = 1_000;
export const proxyConnectMsMax = 5_000;
/** The input of a command is sent in pieces of about this size at most. Peers accept twice as much. */
export const inputPieceBytes = 512 * 1024;
/** After the loss of input, the time in which the end of the command or of its peer may still give the reason. */
export const lostInputWaitMs = 2_000;
/** After a command has broken off, the wait for its peer to say whether the login is the cause. */
export const loginCheckMsMax = 3_000;
/** The pause before input is sent again to a command that has not read the earlier pieces. */
export const unreadInputWaitMs = 1_000;
/** How long `deploy` waits for a start that continues after its deadline. */
export const overdueMsMax = 600_000;
/** How long it waits for the live release to serve again after a failed one, and for how many restarts. */
export const returnMsMax = 60_000;
export const returnRestartsMax = 3;

/** A deployment names this many files that its site does not serve. */
export const unservedShownMax = 5;
