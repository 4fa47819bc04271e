/** The timeout for a TCP connection. The platform tries twice in this time. */
export const dialMsMax = 2_500;
/** The timeout for each later step of opening a channel or a stream, and for a query. */
export const stepMsMax = 5_000;
/** The idle time after which TCP keep-alive probes a stream. That also keeps its mapping in a NAT router. */
export const keepAliveMs = 25_000;
/** The maximum size of a preamble, of a message on a channel, and of the unsent messages of a channel. */
export const preambleBytesMax = 1_024;
export const channelMessageBytesMax = 512 * 1024;
export const channelQueueBytesMax = 4 * channelMessageBytesMax;
/** The random bytes in a ticket and in the id of a channel. */
export const tokenBytes = 16;

/** Each peer always has channels to this many others. In a larger system it opens further ones on demand. */
export const neighboursMax = 8;
/** A channel that was opened on demand stays for this long after the last demand. */
export const demandMs = 60_000;
/** A channel that neither side needs is closed after this time. */
export const unusedMs = 10_000;
/** The open channels to one peer. There are usually two, and up to four while a path changes. */
export const channelsPerPeerMax = 16;
/** A peer that dials others, but is not dialled for this long, opens channels to all members. */
export const undialledMs = 5_000;
/** The interval at which the port of a direct path is dialled, because a new firewall spares open connections. */
export const dialCheckMs = 10_000;
/** The hello and one in this many pings have padding, so that a link that drops large packets counts as broken. */
export const pingsPerPadding = 5;
/** The two ends of a channel compare their clocks once in this many pings. */
export const pingsPerClock = 4;
export const paddingBytes = 1_500;
/** The longest pause between two attempts to open a channel. It grows by one tick with each failure. */
export const retryMsMax = 2_000;
/** The number of peers that are asked whether they can forward, and the wait for further offers after the first. */
export const forwardersAskedMax = 8;
export const offersMs = 100;
/** A peer offers to forward over a link of this age. A younger one may lead to a peer that has only just started. */
export const offeredLinkMs = 1_500;
/** The interval at which a caller checks whether the first attempt to find a path has ended. */
export const pathPollMs = 20;

/** The tickets that wait for their connection, the open queries of a channel, and the sockets on their way to a process. */
export const pendingMax = 4_096;
/** The streams of one process. */
export const streamsMax = 100_000;
/** The forwarder exits after this time without a connection, and this long after its peer. */
export const forwarderIdleMs = 30_000;
export const forwarderLingerMs = 4_000;

/** The interval at which a second thread checks the turn of its peer, and sends a busy signal if it is still the same. */
export const busySignalMs = 50;
/** Signals end after this much processor time in a turn, or this long without running or waiting for a core. */
export const busyTurnMsMax = 120_000;
export const blockedMsMax = 1_000;
/** The same between two turns, where the garbage collector works too. An idle peer has a turn every 50 ms. */
export const busyGapMsMin = 100;
export const busyGapMsMax = 5_000;
/** On a crowded machine both may last this many times as long as their processor time. */
export const busySlowdownMax = 5;
/** How long a replaced key of the system stays valid for signals: the longest turn. */
export const replacedKeyMs: number = busySlowdownMax * busyTurnMsMax;
/** Without figures for single threads, this much processor time of the process counts as progress. */
export const progressCpuMs = 20;
/** The peers that get the signals, and those of them that pass signals on to peers which cannot be dialled. */
export const busyTargetsMax = 128;
export const busyRelaysMax = 3;
/** A connection for signals is closed after this time without one. */
export const busyIdleMs = 10_000;

/** A process counts as busy while it uses this share of a core, measured at this interval. */
export const busyCoreShare = 0.4;
export const loadCheckMs = 1_000;
/** A young generation above this size shrinks after so many checks in a row below this share. */
export const idleYoungBytesMax = 20 * 1024 * 1024;
export const idleChecksMin = 10;
export const idleCoreShare = 0.2;
/** So many commands of the store between two samples are a heavy load, after which the heap stays for a while. */
export const heavyCommandsMin = 1_500;
export const heavySampleMs = 5_000;
export const heavyLoadKeptMs = 10 * 60_000;
/** The heap of a busy process grows ahead of its needs only while this much is free. A small cgroup must have that too. */
export const heapGrowthRoomBytes = 384 * 1024 * 1024;
export const tightCgroupBytes = 4 * 1024 * 1024 * 1024;
/** A stream that is passed on lets other sockets go first after this many bytes. */
export const turnBytesMax = 64 * 1024;
/** A process collects its young generation after it has passed on this many bytes. */
export const passedBytesMax = 16 * 1024 * 1024;
