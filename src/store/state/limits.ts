import { userKeyBytesMax } from '../../foundation/base/index.ts';

// Limits for data.
/** The longest key of the client library and of older peers, and that of a record of the system. */
export const keyBytesMax = userKeyBytesMax;
export const reservedKeyBytesMax = userKeyBytesMax + 256;
/** The longest key at the Redis port: 64 KiB, and room for the prefixes of a database and a store. */
export const longKeyBytesMax = 65 * 1024;
/** The longest value. */
export const valueBytesMax = 8 * 1024 * 1024;
/** Total size of the values in the answer to one command. It must fit into a message between peers. */
export const answerBytesMax = 12 * 1024 * 1024;
/** The same for commands that list elements or many values. Their answers may travel in parts. */
export const largeAnswerBytesMax = 128 * 1024 * 1024;
/** Once the results of a log entry take this much, its other operations must be sent again. */
export const entryResultBytesMax = 64 * 1024 * 1024;
/** The largest encoded result, including errors, that is sent in one message and that a session keeps. */
export const resultBytesMax = 15 * 1024 * 1024;
export const largeResultBytesMax = largeAnswerBytesMax + resultBytesMax;
/** The size that each value adds to an answer besides its own bytes. For many small values it dominates. */
export const answerOverheadBytes = 20;
/**
 * Size of the row key of an element: the key of the collection, and the name of the element or its number. Below the
 * limit of the engine.
 */
export const elementKeyBytesMax = 1_780;
/** The longest member or field name that is stored in a row key. It is part of the stored format. */
export const inlineNameBytesMax = 128;
/**
 * A node of a rank index is split above this size, and merged below a quarter of it. A change copies a node of each
 * level. With long names nodes grow larger, so that they keep enough entries.
 */
export const nodeBytesMax = 1_024;
export const nodeEntriesMin = 4;
/** The conversion of sorted sets takes one step in this much log time. A unit of its work is one short member. */
export const conversionEveryMs = 100;
export const conversionWorkMax = 1_024;
export const passedKeyWork = 1 / 4;
/** The work of conversion that each write to a sorted set does. The steps pass no key that is locked. */
export const conversionWorkPerWrite = 16;
/** From this size on a renamed collection keeps its rows in place. A cell remembers that for a limited number of keys. */
export const rehomedBytesMin = 64 * 1024;
export const displacedKeysMax = 4_096;
/** A larger collection goes to another cell page by page. So does one whose write intents would repeat a long key often. */
export const movedAtOnceMax = { elements: 16_384, bytes: 2 * 1024 * 1024, keyBytes: 2 * 1024 * 1024 };
/** How long staged rows are kept after their last page. */
export const stagedKeptMs = 30_000;
/** The rows that a command writes again after it has removed all rows of a collection in bulk. */
export const rewrittenBytesMax = 4 * 1024 * 1024;
/** Expired fields of a hash are removed at the multiples of this time. It is part of the stored format. */
export const fieldPurgeEveryMs = 100;
/** Expired fields that one entry removes, and that a command removes for each field that it gives an expiry. */
export const purgedFieldsMax = 1_024;
export const purgedPerExpiry = 2;
/** Up to this many elements of a list are read one by one, which is cheaper than a scan. */
export const pointReadsMax = 4;
/** Elements of one collection. A full collection accepts no new ones. */
export const elementsMax = 2 ** 22;
/** Elements that a combination of collections reads, and their size. */
export const combinedElementsMax = 2 ** 24;
export const combinedBytesMax = 1024 * 1024 * 1024;
/** A combination over several cells looks up the names of an input, if they are few and another input is much larger. */
export const probedNamesMax = 100_000;
export const probedBytesMax = 4 * 1024 * 1024;
export const probedRatioMin = 8;
/** Ranges without a key that a table remembers. One is remembered after a read has passed `passedMin` removed keys. */
export const rememberedGapsMax = 1_024;
export const passedMin = 32;
/** From this many rows on a collection is removed as a range: the next checkpoint deletes its rows in steps. */
export const bulkRemovalRowsMin = 128;
/** Elements of one page of a collection, and the size above which it takes no further one. */
export const pagedElementsMax = 10_000;
export const pagedBytesMax = 4 * 1024 * 1024;
/**
 * Collections up to this size are read completely to choose random elements. For larger ones only this many adjacent
 * rows are read for each choice, if that is less in total.
 */
export const shuffledMax = 256;
export const windowRows = 64;
/** Consecutive random choices without a new element. With randomly distributed names this never happens. */
export const drawsInVainMax = 128;
/** Rows that one range command examines. */
export const rangeRowsMax = 10_000;
// Streams.
/** Approximate trimming removes whole blocks of this many entries. */
export const streamBlockEntries = 100;
/** The longest name of a consumer group or a consumer. */
export const streamNameBytesMax = 256;
/** Rows of a stream besides its entries: one for each group and consumer, and two for each pending entry. */
export const streamGroupRowsMax = 2 ** 22;
/** Entries that one command delivers to a consumer, or claims without naming them. */
export const deliveredEntriesMax = 10_000;
/** Pending entries that XAUTOCLAIM examines for each one that it may claim. */
export const claimAttemptsPerEntry = 10;
/** The size that an entry, a group or a consumer adds to an answer besides its name or fields. */
export const streamItemBytes = 48;
// Sessions, which ensure that no operation is executed twice.
/** From this number on idle sessions are removed. Each start of a peer opens one, so many more may be in use. */
export const sessionsKept = 1024;
export const sessionsMax = 65_536;
/** A session is kept at least this long after its last operation. */
export const sessionIdleMsMin = 3_600_000;
/**
 * Maximum difference between log time and the clock of a client that opens a session. It is far below the minimum
 * lifetime of a session.
 */
export const sessionOpenSkewMsMax = 60_000;
/** Results that are kept for one session, not counting the newest. The oldest are dropped first. */
export const sessionResultsMax = 65_536;
export const sessionResultBytesMax = 2 * 1024 * 1024;
/** Results up to this size are not dropped to save memory. */
export const shortResultBytes = 64;
// Transactions over several cells.
/** Transactions that a cell remembers, and the size of their write intents. Above either limit it votes for no more. */
export const transactionsMax = 65_536;
export const transactionBytesMax = 256 * 1024 * 1024;
/** The size of a write intent besides its key and value. */
export const intendedOverheadBytes = 8;
/** The write intents of one transaction in a cell. They are stored in one row, which must fit into a message. */
export const intendedBytesMax = 14 * 1024 * 1024;
/** The answers to the part of a run, which its session must keep, and the values of its changes. */
export const runAnswerBytesMax = sessionResultBytesMax / 4;
export const runChangeBytesMax = 4 * 1024 * 1024;
/** How long after its start a transaction can be voted for and its outcome can be queried. */
export const transactionKeepMs = 600_000;
/**
 * How far the start time of a transaction may be ahead of log time. Another cell's log time may be ahead if clocks were
 * wrong.
 */
export const transactionAheadMsMax = 86_400_000;
/** How long a transaction may be undecided in a cell before the leader asks for it to be finished. */
export const overdueMs = 300;
/** How many of those the leader reports at once. */
export const overdueMax = 64;
/** A count of keys ignores a transaction that has been undecided for longer, or that came this much later. */
export const countWaitMsMax = 3_000;
export const countSlackMs = 10;
// Reservations.
/** Reserved keys of a cell, and holders that share one key. */
export const reservationsMax = 16_384;
export const sharersMax = 64;
/** The longest lease, and the maximum length of holder names in characters. */
export const leaseMsMax = 600_000;
export const reservationLabelMax = 128;
// Blocked clients.
/** Keys of a cell that blocked clients wait for, the clients that are registered for one, and the length of their names. */
export const awaitedKeysMax = 16_384;
export const keyWaitersMax = 64;
export const waiterNameMax = 64;
/** How long other commands wait for a blocked client to take its element. After that its peer counts as gone. */
export const claimMs = 500;
// Scripts.
/** In a longer group, parsing finds scripts faster than a search for their tag. */
export const searchedGroupBytesMax = 8 * 1024;
/** Effects that close an entry. Larger ones of a single script get an entry of their own. */
export const effectsBytesMax = 256 * 1024;
/** The largest net change. It may take so much for each script, and this multiple of their requests. */
export const changeBytesMax = 512 * 1024;
export const changeBytesPerScript = 4 * 1024;
export const changeGrowthMax = 4;
/** What a key, a write or a row adds to a net change at most, apart from its bytes. */
export const changeOverheadBytes = 16;
/** The entries in flight that may write one key with their net changes. More would only make each smaller. */
export const stackedTrialsMax = 2;
/** After a net change has failed, entries get commands for this long. */
export const netChangePauseMs = 1_000;
/** The steps of scripts that close an entry: those of about 20 ms. */
export const entryStepsMax = 1_000_000;
/** A script that touches more keys runs with nothing before it, and so needs no further checks. */
export const checkedKeysMax = 4_096;
/** The work of writing a row, and the bytes of a value that take as much as reading one. */
export const rowWriteWork = 2;
export const bytesPerRowWork = 2_048;
/** The microseconds for TIME that must be left in the millisecond of an entry when a program starts. */
export const programMicrosMin = 500;
/** A read ignores earlier values of TIME that are further ahead of its clock. */
export const scriptClockLeadMsMax = 1_000;
/** The groups of keys that a cell remembers as used together by scripts, and for how long after their last use. */
export const scriptSpansMax = 4_096;
export const scriptSpanKeptMs = 86_400_000;
/** The answer to one read of a collection by a script or by SORT. It need not fit into a message. */
export const scriptReadBytesMax = 64 * 1024 * 1024;
/** The lookups of elements that a script over several cells fetches one by one. Then it fetches whole pages. */
export const guessedReadsMax = 1_024;
/** A script over several cells: the reads of one round, the size of all answers, and the pages of a collection. */
export const fetchesMax = 512;
export const fetchedBytesMax = 64 * 1024 * 1024;
export const storedFirstPageRows = 32;
export const storedPageBytesMax = 1024 * 1024;
// Memory of a cell's state.
/**
 * Expired keys that one batch removes. The number is higher if the batch adds more expiries, so that keys never expire
 * faster than they are removed.
 */
export const purgedPerBatchMin = 128;
/** Cache for rows that were read from the engine: for one table, and for the same table of all cells of a peer. */
export const rowCacheBytesMax = 32 * 1024 * 1024;
export const rowCachesBytesMax = 128 * 1024 * 1024;
/** The part of a full cache that is kept when it is trimmed. */
export const rowCacheKept = 7 / 8;
/** Keys that a table remembers as missing in the engine, and the longest of them. */
export const missingKeysMax = 2_048;
export const missingKeyBytesMax = 256;
/** A collection stays resident up to this many rows and this much memory, of which an empty one takes the third. */
export const residentRowsMax = 256;
export const residentBytesMax = 256 * 1024;
export const residentOverheadBytes = 256;
/** A list or a stream stays up to this many rows, and this share of a row cache. */
export const residentQueueRowsMax = 16_384;
export const residentQueueShareMax = 1 / 4;
/** A collection is loaded whole up to this many elements, by a scan or by a lookup that fails, and up to this size. */
export const loadedByScanMax = 64;
export const loadedByMissMax = 16;
export const loadedBytesMax = 16 * 1024;
/** The names of fields whose row keys a peer remembers, and the longest of them. */
export const recentNamesMax = 256;
export const recentNameBytesMax = 12;
/** Approximate memory of a row besides its key and value. */
export const rowOverheadBytes = 96;
/** How much a table reads from the engine at once. */
export const tableFirstPageRows = 8;
export const tablePageRowsMax = 256;
export const tablePageBytesMax = 1024 * 1024;
/** Keys that are counted in one step when the exact number is needed. */
export const countedAtOnce = 4_096;
// Change feeds.
/** The number and size of changes that a cell remembers. A reader that falls further behind misses some. */
export const historyChangesMax = 16_384;
export const historyBytesMax = 4 * 1024 * 1024;
/** Histories of merged cells that are kept for readers that were away during the merge. */
export const historyPastsMax = 8;
// Load sampling.
/** On average one command in `demandEvery` is recorded with its keys, and this many are kept. */
export const demandEvery = 16;
export const demandKeysMax = 512;
/** A command that writes or returns this many bytes costs twice as much as a small one. */
export const bytesPerWork = 4096;
/** An entry takes no further script once its changed rows need this much memory. */
export const entryChangeBytesMax = 64 * 1024 * 1024;

/** A chunk of the change log ends with the entry that gives it this size. A single entry may make it as large as the second. */
export const chunkBytesGoal = 256 * 1024;
export const chunkBytesMax = 256 * 1024 * 1024;

/** A cell keeps the fences of this many stores. The lowest epoch goes first, because its restore is the oldest. */
export const storeFencesMax = 256;
