/** Size of a segment of the journal. Disk space is taken and freed in segments. */
export const segmentBytes = 8 * 1024 * 1024;
/** Maximum number of old segments that are kept to be overwritten: as many as a checkpoint frees. */
export const sparesMax = 4;
/** Space that is reserved for deletes: at most this much and this share of the disk, once the engine has half of it. */
export const reserveBytesMax = 64 * 1024 * 1024;
export const reserveShareMax = 1 / 5;
/** How often the reserve is checked. */
export const reserveCheckMs = 500;
/** Time between retries on a full disk. */
export const diskRetryMs = 250;
/**
 * Number of changes that are written to the engine at once. Longer batches are written in slices, so that no turn waits
 * for them.
 */
export const commitSliceRows = 1000;
/** The part of a row's key that one key of the engine holds. It is part of the stored format. */
export const keyPartBytes = 1800;
/** Longest time for which a commit writes slice after slice while the peer is busy. */
export const commitTurnMsMax = 40;
/** Timeout for a connection to a peer. The platform tries twice in this time. */
export const connectTimeoutMs = 2000;
/**
 * If a peer sends nothing for this long while messages are sent to it, a probe checks whether it can be reached. This
 * is also the time between two probes.
 */
export const silentMs = 2000;
/** After this number of successful probes in a row to a peer that sends nothing, its connection is replaced anyway. */
export const vainKnocksMax = 5;
/** Timeout of a probe. The platform tries once in this time. */
export const knockTimeoutMs = 900;
/** A connection to a peer on which nothing was sent for this long is closed. Connections are checked this often too. */
export const linkIdleMs = 15_000;
export const idleCheckMs = 5_000;
/** Delay before a peer is dialled again. It doubles from the first value to the second, with jitter. */
export const redialFirstMs = 50;
export const redialMaxMs = 2000;
/** Maximum number of bytes received from one peer but not handled yet. Beyond it, reading is paused. */
export const inboundBytesMax = 8 * 1024 * 1024;
/** The same for a client. */
export const clientInboundBytesMax = 1024 * 1024;
/** Maximum number of incoming connections from other peers. */
export const inboundLinksMax = 4096;
/** The longest delay that the platform's timers accept. */
export const platformDelayMaxMs = 2_147_000_000;

/**
 * Maximum number of engine snapshots that are open at once. Each cell that is compared with other replicas or copied to
 * them needs one.
 */
export const snapshotsOpenMax = 16_384;
/** Timers with at least this delay are set a millisecond later: one that fires early costs a second wake-up. */
export const coarseDelayMs = 50;
/** Number of event loop rounds during which frames for a peer are collected before they are written. */
export const turnsBeforeFlush = 3;
/**
 * Maximum time for collecting them. With large values a round can take a tenth of a second, and heartbeats wait too.
 */
export const gatherMsMax = 5;
/** Free disk space that is required to create the lock of a folder: twice the size of the lock. */
export const lockSpaceBytes = 32 * 1024;
/**
 * A frame of at least this length is large: twice `frameBytesGoal`. Peers need long to handle it, and on a slow line
 * everything sent after it is late.
 */
export const largeFrameBytes = 2 * 1024 * 1024;
/** Minimum speed at which a busy peer receives, stores and forwards data. */
export const handledBytesPerMs = 4096;
/** Time between two reports that a peer is busy while a large frame arrives. */
export const busyReportMs = 50;
/** Time between two checks that the kernel still holds a peer's lock on its folder. */
export const lockCheckMs = 250;
/** How long a process waits for the one that has the folder to end, before it reports the folder as in use. */
export const holderExitMsMax = 2_000;
/**
 * After the peer has closed a connection, a client that keeps its own side open is disconnected after
 * `lingerIdleMs` without activity, and in any case after `lingerMsMax`.
 */
export const lingerIdleMs = 5_000;
export const lingerMsMax = 60_000;
/** The same, from the moment when the kernel has taken the last reply. */
export const lingerSentMs = 20_000;
/** How often the free space of the disk is read, at most. */
export const diskPollMs = 5_000;
/** Minimum time between two syncs that are timed, and the number of such samples that are kept. */
export const syncSampleMs = 50;
export const syncSamplesKept = 12;
/** How long a connection without the peer key stays open, so that its dialler can read the demand. */
export const keyDemandMsMax = 2_000;

/** How often the log says the same about a connection that was refused, and how many refusals are remembered. */
export const objectionEveryMs = 60_000;
export const objectionsMax = 1_000;
/** Files that a peer needs beside connections: its journal, its engine, pipes, and those of Node. */
export const filesReserved = 64;
/** A peer does not start with fewer files for connections. */
export const connectionFilesMin = 32;
/** Connections above the limit for Redis clients that are accepted to be told so. */
export const refusedClientsMax = 8;
/** A connection to the port for peers is closed if no frame arrives within this time. */
export const firstFrameMsMax = 15_000;
