/** How often a leader looks for overdue transactions. */
export const overdueCheckMs = 100;
/** How long a leader holds a request for changes before it answers that there are none. */
export const changesHoldMs = 2_000;
/** Maximum number of requests for changes that wait at one replica. */
export const watchersMax = 16_384;
/** A caller that was redirected gets the hints of new leaders here for this long. Maximum number of such callers. */
export const strayMs = 2_000;
export const straysMax = 1_024;
/** Maximum number of cells, led by this peer, whose hints such a caller gets: those that changed last. */
export const signpostsMax = 16;
// The log of a cell.
/** How often a peer runs the periodic work of its replicas. */
export const tickMs = 50;
/** After this time without traffic a replica is idle, and does its periodic work only every `idleTickMs`. */
export const idleAfterMs = 3_000;
export const idleTickMs = 1_000;
/** How often two peers exchange heartbeats for the cells that they share. */
export const beatMs = 100;
/** How long a member counts as heard after its last answer: five missed rounds. */
export const hearingMs = 550;
/** If a round ends this late, this peer itself was stalled. */
export const roundLateMs = 300;
/** A peer with this many such stalls within this time waits twice the longest one more for others, up to a maximum. */
export const stallsMin = 3;
export const stallsKeptMs = 60_000;
export const stallPatienceMsMax = 2_000;
/** How long a member that grants a lease promises no other leader. */
export const leaseMs = 500;
/** The maximum drift between two clocks during a lease: a tenth, far more than real clocks have. */
export const leaseDriftMs = 50;
/** Maximum lead of log time over the clocks of a majority, for a leader whose clock runs ahead. */
export const skewMaxMs = 1_000;
/** Maximum difference between the log times of two cells that are merged. */
export const mergeSkewMsMax = 5_000;
/** Maximum number and total size of entries that a leader has proposed and that are not chosen yet. */
export const entriesInFlightMax = 16;
export const entriesInFlightBytesMax = 4 * 1024 * 1024;
/** Maximum number of such entries that only remove expired keys: half of them, so that writes find room. */
export const expiryBatchesMax = 8;
/** A follower applies entries when they reach this size, or at the latest after `tickMs`, unless a caller waits. */
export const appliedBytesMin = 64 * 1024;
/** A leader gathers groups of operations up to this size into one entry. A larger group gets its own entry. */
export const entryBytesMax = 1024 * 1024;
/** The approximate size of an entry without its batch. */
export const entryOverheadBytes = 32;
/** The approximate memory that the objects of an entry take in a log. */
export const entryObjectBytes = 256;
/** Maximum total size of groups that wait for their entry. Callers beyond it are redirected. */
export const waitingBytesMax = 64 * 1024 * 1024;
/** Maximum number of reads that wait for a quorum or for log time. */
export const waitingReadsMax = 65_536;
/** How long a peer answers reads in one turn, and after how many reads it checks the clock. */
export const readTurnMs = 20;
export const readsPerClockCheck = 8;
/**
 * How long a command may wait at the leader for an undecided transaction that has locked its keys, and how many may
 * wait.
 */
export const lockWaitMs = 100;
export const lockWaitsMax = 4_096;
/** While a command has met locks for this long, the cell votes for no run of pipelined commands. */
export const starvingMs = 1_000;
/** How long groups and reads wait for the election of a leader before they are redirected. */
export const waitingMs = 1_500;
/** The part of a ballot's log that is not known to be chosen is sent whole, so it must fit a message between peers. */
export const syncBytesMax = 14 * 1024 * 1024;
/** Maximum size of a chunk of chosen entries or snapshot rows. */
export const chunkBytesMax = 1024 * 1024;
export const chunkRowsMax = 4096;
/** A member whose disk has not synced a promise for this long lets others lead. */
export const promiseMsMax = 1_000;
/**
 * How much memory a log may take while a snapshot is being fetched. Beyond it the log is trimmed, and the fetch starts
 * again.
 */
export const pinnedLogBytesMax = 1024 * 1024 * 1024;
/** A leader whose disk accepts no writes for longer hands the lead over to another member. */
export const fullDiskMsMax = 2_000;
/** Maximum number of bytes that wait for the disk before a peer accepts no more entries. */
export const unsyncedBytesMax = 256 * 1024 * 1024;
/** How often a candidate repeats its request for promises. */
export const prepareMs = 50;
/** How long a member is asked to take over the lead. After that an election finds a leader. */
export const takeOverMs = 500;
/** How long to wait for an answer before resending. */
export const resendMs = 300;
/** Maximum number of snapshot chunks that are being committed at once. */
export const chunksInFlightMax = 2;
/** Number of requests for a chunk before another source is tried. */
export const pullsMax = 15;
/**
 * The same if no other source is known: longer than `snapshotIdleMs`, after which the source has closed the snapshot.
 */
export const lonePullsMax = 40;
/** Maximum number of snapshots that a replica keeps open for others, and how long one may stay unused. */
export const snapshotsMax = 4;
export const snapshotIdleMs = 10_000;
/** Maximum number of snapshots, of all cells, that a peer sends to one other peer at a time. */
export const deliveriesMax = 16;
/**
 * A copy that a cell does not wait for, since its members are all alive, rests this many times as long as each chunk of
 * it takes, so that callers notice little of it. Longest rest.
 */
export const spareRestTimes = 3;
export const spareRestMsMax = 1_000;
/** The size of such a chunk: a larger one would keep callers waiting while it is read and written. */
export const spareChunkBytes = 256 * 1024;
/** One cell of a peer at a time gets such copies. It loses its turn if it does not ask for this long. */
export const spareTurnMs = 2_000;
/**
 * A cell waits one second per this many bytes before it gets spare copies, such as 26 s for 256 MB. So a large cell is
 * split first.
 */
export const spareWaitBytesPerSecond = 10_000_000;
/**
 * Maximum size of the change histories of all cells of a peer together, apart from the latest changes, and how often
 * they are trimmed.
 */
export const historiesBytesMax = 128 * 1024 * 1024;
export const historyTrimMs = 10_000;
/** Maximum number of cell states that a peer pins for backups at once, and how long one may stay unused. */
export const pinsMax = 64;
export const pinIdleMs = 60_000;
/** How long a backup may delay transactions over several cells. It is below the timeout of a call. */
export const votePauseMsMax = 2_500;
/** Maximum number and size of rows that members compare at once, and the pause between two comparisons. */
export const scrubRows = 1_024;
export const scrubBytes = 256 * 1024;
export const scrubPauseMs = 100;
/**
 * How long a member may take to pin its rows, and how often it is asked for a checksum, before the round is aborted.
 */
export const scrubPinMs = 30_000;
export const scrubAsksMax = 20;
/** How long members keep their rows pinned: the engine cannot reuse freed space during that time. */
export const scrubPinnedMsMax = 60_000;
/** Pause before the next attempt, after a round was aborted or needs new pins. */
export const scrubAgainMs = 10_000;
/** A checkpoint is due when the rows changed since the last one reach this size, without those of resident collections. */
export const checkpointBytes = 8 * 1024 * 1024;
/** Before a checkpoint, each turn prepares changes of resident collections with this share of that size. */
export const flushedShare = 1 / 8;
/**
 * A checkpoint is also due when this many times `checkpointBytes` was journaled. That happens if other cells of the
 * peer write much, or if the same few rows change again and again: those are written only once, and are in memory
 * during a replay.
 */
export const journalTimes = 4;
/**
 * This often, a cell compares the memory of its log since the last checkpoint with a share of its data. That limit is at
 * least the minimum and at most `checkpointBytes`. A checkpoint is due beyond it.
 */
export const logCheckMs = 60_000;
export const logShareMax = 1 / 4;
export const logMemoryBytesMin = 1024 * 1024;
/** No checkpoint is taken for this long after a start, unless `restTimes` times the usual amount has changed. */
export const restMs = 2_000;
export const restTimes = 3;
/** The engine may need seconds to remove this much data in small rows. */
export const largeRemovalBytes = 2 * 1024 * 1024;
/** After that pause, the time for each turn in which the rows replaced by the replay are looked up. */
export const seeingMs = 10;
/** Lowest valid setting for `checkpointBytes`. */
export const checkpointBytesMin = 1024;
/** Default time after which a dead member of a cell is replaced. */
export const memberDeadMs = 60_000;
/** Lowest valid setting for it. */
export const memberDeadMsMin = 1_000;
/** Default number of members of a cell. */
export const usualReplicas = 3;
/** How long a peer that has started waits for the replica target before its cells grow to the default. */
export const targetWaitMs = 10_000;
/** How often a leader checks whether all peers support a higher feature level. */
export const levelCheckMs = 1_000;
/** How often a leader plans the members of its cell. */
export const planMs = 500;
/** A learner may become a member if it was heard within this time and lacks at most this many entries. */
export const learnerHeardMs = 1_000;
export const learnerLagMax = 64;
/** A leader that has stalled adds twice its stall to that time, up to this maximum. */
export const learnerPatienceMsMax = 4_000;
/**
 * A newcomer that makes no progress for this long is avoided for a while: its disk may be full, or the link to it cut.
 */
export const learnerStuckMs = 60_000;
export const shunnedMs = 600_000;
/** If no other peer can take its place, the pause begins with this and doubles. */
export const shunnedFirstMs = 5_000;
/** Maximum number of heartbeat answers that are remembered while the entries that they confirm are not applied yet. */
export const vouchesMax = 64;
// Splits and merges.
/** How long a request to merge a cell with the one below is valid. */
export const mergeRequestMs = 5_000;
/** Maximum number of keys for each turn that a leader visits to find the middle, or counts after a split. */
export const walkedKeysMax = 2_048;
/** Keys are counted in steps of this many, until the turn has taken this long. */
export const countedKeys = 32;
export const countingMs = 2;
/** Number of candidates for the split point. */
export const middleMarks = 64;
/** A split beside keys that scripts use together must give each part this share of the bytes. */
export const partShareMin = 0.1;
/**
 * A split for load needs this many sampled commands and must give each part at least this share of them. At most this
 * share of them may use keys of both parts: transactions over two cells cost several times as much.
 */
export const demandKeysMin = 64;
export const demandShareMin = 0.33;
export const sharedShareMax = 0.05;
/** Maximum difference between the two halves of that sample in the share of commands below the split point. */
export const demandDriftMax = 0.35;
/** How long a copy waits to be absorbed here before it asks whether it may be deleted. */
export const orphanMs = 2_000;
/** How often a replica that is no part of its cell any more asks whether it may be deleted. */
export const settleMs = 500;
/** Number of heartbeat rounds whose start is remembered, to count leases from it. */
export const roundsKept = 16;

/** A peer that starts waits this long for the hints of leaders. Then it routes to its own copies of the other cells. */
export const startupRouteMs = 3_000;
/** Results that wait to be fetched: their total size, how long one is kept unused, and the size of a part. */
export const heldResultBytesMax = 512 * 1024 * 1024;
export const heldResultIdleMs = 30_000;
export const resultPartBytes = 1024 * 1024;
/** The loops avoid a split that copies a renamed collection of the first size. No split copies more than the second. */
export const avoidedCopyBytes = 16 * 1024 * 1024;
export const splitCopyBytesMax = 128 * 1024 * 1024;
