/** How long a peer that finishes a transaction waits for the participating cells. */
export const finishPatienceMs = 4_000;
/** Pause before a decision that could not be logged is sent again. */
export const decisionPauseMs = 200;
/**
 * How long an outcome waits for others, so that they are sent together: usually, and at most while earlier ones are in
 * flight. The same for outcomes that may be forgotten, and the maximum number sent together.
 */
export const settleWaitMs = 1;
export const settleWaitMsMax = 20;
export const forgetWaitMs = 50;
export const gatheredMax = 1_024;
/** Maximum number of transactions in a commit group, and maximum total size of their commands. */
export const jointMax = 64;
export const jointBytesMax = 64 * 1024;
/** How long keys count as contested after two coordinators wanted them at once, and how many are remembered. */
export const contestedMs = 1_000;
export const contestedMax = 4_096;
/**
 * How long a coordinator uses contested keys again and again before it lets others have them, and how long it then
 * pauses.
 */
export const turnMs = 20;
export const turnPauseMs = 5;
/**
 * Number of attempts of a transaction that meets others. After that it asks its cells one after the other, in key
 * order.
 */
export const unorderedTriesMax = 4;
/** Number of attempts of a consistent read before it locks its keys. */
export const freeReadsMax = 3;
/** Pauses between attempts double from the first value to the second. */
export const tryPauseMs = 4;
export const tryPauseMsMax = 64;
/** The same for calls that met a lock. */
export const heldMs = 4;
export const heldMsMax = 128;
/** How long to wait for the cancellation of a write that was kept from its keys until its timeout. */
export const barPatienceMs = 500;
/** Maximum number and size of the changes in one answer. */
export const changesRowsMax = 1_024;
export const changesBytesMax = 4 * 1024 * 1024;
// Eventual writes that are answered but not executed yet.
/**
 * Maximum number and total size of these writes on one peer. Beyond that, writes are answered when they are executed.
 */
export const owedMax = 1_024;
export const owedBytesMax = 16 * 1024 * 1024;
/** Timeout of an eventual write. */
export const eventualPatienceMs = 60_000;
// Calls in flight to a cell.
/** Maximum number and total size of calls of one peer that wait for an answer. */
export const callsMax = 65_536;
export const callsBytesMax = 256 * 1024 * 1024;
export const groupOperationsMax = 4096;
/** From this many gets of one turn and cell on, a follower asks for the leader's index and answers them itself. */
export const readIndexGetsMin = 4;
/** Maximum number of such requests in flight to a cell. */
export const readIndexBatchesMax = 256;
/** A get that the follower cannot answer costs a second round trip. Then all gets go to the leader for this long. */
export const readIndexPauseMs = 1_000;
/** How long a leader may be silent before another member is asked. */
export const leaderSilenceMs = 400;
/** The same for a member that is asked for a follower read: then the leader is asked. */
export const nearSilenceMs = 150;
/** How long the response time of a member is remembered. */
export const nearKnownMs = 60_000;
/** How often `leaderSilenceMs` doubles at most, for a call that was sent repeatedly. */
export const silenceDoublingsMax = 2;
/** The minimum rate at which a busy peer receives, writes and forwards data. */
export const carriedBytesPerMs = 4096;
/** How often waiting calls are checked. */
export const routerTickMs = 50;
/** Maximum number of unknown outcomes that can be resolved, and for how long. */
export const unknownsMax = 10_000;
export const unknownKeepMs = 600_000;
/**
 * The shorter time if more than `keptResultsMax` results came after an unknown one: the cell has to keep all of them
 * with it.
 */
export const busyUnknownKeepMs = 30_000;
export const keptResultsMax = 8_192;
/**
 * How long to wait for the opening of a session. An attempt that was given up may still succeed, and then occupies a
 * session of the cell for an hour.
 */
export const openingMsMax = 10_000;
/** Pause before a cell that has too many sessions is asked again. */
export const refusalMs = 1_000;
/**
 * A session that was idle for longer is not used again, because the cell may have forgotten it. Half of
 * `sessionIdleMsMin`.
 */
export const sessionRenewMs = 1_800_000;

/** Scripts over several cells that a peer runs at the same time, and the same for commands that had a conflict. */
export const turnsMax = 16;
/** After this many conflicts such a script reserves its keys. */
export const scriptConflictsMax = 2;
/** The keys that a script or a command reserves, and for how long. */
export const keysReservedMax = 256;
export const reservationLeaseMs = 2_000;
/** A copy that goes page by page: the time for each step, its lease, the rows of a page, and its attempts. */
export const stagedCopy = { stepMs: 10_000, leaseMs: 6_000, pageRows: 4_096, attemptsMax: 3 };
/** How long the split at the border of a database may take. The next call that needs it asks again. */
export const borderPatienceMs = 10_000;

// Pipelines.
/** A read behind a write goes through the log if one of this many unfinished calls of its order is a write. */
export const callsPerWriteMax = 32;
/** It waits while the answers in flight are expected to be larger than this: a session keeps only 2 MiB of them. */
export const loggedAnswerBytesMax = 256 * 1024;
/** Calls form a run if they would otherwise take this many round trips. */
export const runRoundTripsMin = 4;
/** The same for calls that write, while runs meet the locks of others and so take several round trips themselves. */
export const contestedRoundTripsMin = 8;
/** A run ends at this many consecutive calls for one cell, or consecutive reads: those are faster without it. */
export const runStretchMax = 64;
/** The cells of a run, and the commands and bytes that are committed together. */
export const runCellsMax = 32;
export const runCommandsMax = 4_096;
export const runBytesMax = 1024 * 1024;
/** Expected answers count several times towards those bytes, because a cell takes less of them. */
export const runAnswerWeight = 2;
/** A run includes only cells that have answered within this time: a silent one would keep keys of the others locked. */
export const runSilenceMsMax = 1_000;
/** Runs share the earliest deadline, so a call with less time left joins none. */
export const runPatienceMsMin = 2_000;
/** A run fails after this many votes that met locks. */
export const runAttemptsMax = 8;
/** After a run has failed, the next one of its order is shorter by this factor. */
export const runShrinkFactor = 4;
/** The timeout for one part of a held result, and the number of attempts before the whole call is retried. */
export const partSilenceMs = 1_000;
export const partRequestsMax = 3;
