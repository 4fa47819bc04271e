/** Docker's defaults for a health check. */
export const checkDefaults = { intervalMs: 30_000, timeoutMs: 30_000, startPeriodMs: 0, retries: 3 } as const;
/** The interval of a health check until its first success, and the shortest one afterwards. */
export const startingCheckMs = 500;
/** A new container gets at least this long to pass its health check, and to answer without an error. */
export const firstCheckMsMin = 60_000;
/** A container that fails the check of its file for this long is restarted. */
export const unhealthyMsMax = 300_000;
/** Without a health check, an image that declares ports is ready when it listens, or after this time. */
export const listenMsMax = 30_000;
/** How often the ports of a container are read until it is ready. */
export const portPollMs = 50;
/** The longest pause between two reads of them: while the number of its sockets changes, and while it does not. */
export const portPauseMsMax = 10_000;
export const portsKnownMs = 60_000;
/** A container reports this many ports for each protocol. */
export const portsMax = 2_048;
/** On a peer that is cut off, a container is killed this long after it was told to stop. Its successor starts later. */
export const cutOffStopMs = 4_000;
/** Docker's size of `/dev/shm`. */
export const sharedMemoryBytesDefault = 64 * 1024 * 1024;
/** How often the machine is searched for new addresses, at which a container must not reach the peer either. */
export const hostAddressPollMs = 1_000;
/** The size of `/etc/passwd` and `/etc/group` in an image. */
export const userFileBytesMax = 4 * 1024 * 1024;
/** How long the list of installed programs is remembered. */
export const supportMs = 5_000;
/** The time limit of a program that sets a network up or removes a container. */
export const toolMsMax = 60_000;
/** How long a container may take to accept a connection. */
export const socketConnectMsMax = 10_000;
/** How often a test restore asks whether its database serves. */
export const trialProbeMs = 1_000;
/** How long a database waits until its peer has the files and the secrets of its release. */
export const serverTaskMsMax = 60_000;
/** From this number on, a UDP port counts as that of a client, unless its service names it. */
export const firstClientPort = 32_768;
/** For how long a container may remember the address of a service. */
export const nameSeconds = 10;
/** The time that each name server of the machine gets, and the open queries and connections of one container. */
export const upstreamQueryMsMax = 2_000;
export const openQueriesMax = 256;
export const nameConnectionMsMax = 10_000;
/** How often a container with a health check of its own is asked whether it speaks HTTP. */
export const httpAttemptsMax = 3;
/** How long the checks of a server on which others rely wait for its port. Its first start may load a database. */
export const awaitedPortMsMax = 120_000;
/** How long the kernel remembers a connection between two containers after its end, after that of one side, and while it is idle. */
export const closedFlowSeconds = 2;
export const halfClosedFlowSeconds = 3_600;
export const idleFlowSeconds = 20 * 86_400;
/** The ended connections of a switch that keep their ports. */
export const closedSocketsMax = 8_192;
/** The pause after the rules of a switch could not be loaded. */
export const tableRetryMs = 2_000;
/** The pause between two reads of the open connections to a stopping container. */
export const callerPollMs = 250;

/** The copy of a written layer is ready for its last pass when a pass has copied less than this. */
export const layerRestBytes = 16 * 2 ** 20;
/** The most passes while the container serves. */
export const layerPassesMax = 3;
/** The list of its files: about two million. */
export const layerListBytesMax = 256 * 2 ** 20;
export const layerPollMs = 100;
export const layerRetryMs = 2_000;
/** Its peer first syncs a file system, or lists all files. */
export const layerStalledMsMax = 120_000;
/** A move is given up when the last pass has failed for this long. */
export const layerFinalMsMax = 20_000;
