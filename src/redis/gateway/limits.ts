/** Maximum age of the data that reads return after READONLY, and the largest age that SELFMAN STALE accepts. */
export const readonlyStalenessMs = 1_000;
export const stalenessMsMax = 86_400_000;

// Limits for requests.
/** The longest line: an inline request, or the header of an array or a bulk string. */
export const lineBytesMax = 64 * 1024;
/** Arguments of one request. */
export const argumentsMax = 1_048_576;
/**
 * The longest argument. It is above the longest value, so that a value which is only slightly too long gets a proper
 * error.
 */
export const argumentBytesMax = 16 * 1024 * 1024;
/**
 * The longest name of a command or an option, and the longest decimal number or address. Longer arguments cannot be one
 * and are not decoded.
 */
export const wordBytesMax = 64;
export const textBytesMax = 512;
/** The longest pattern for names, and the longest total of all patterns in one request. */
export const patternBytesMax = 16 * 1024;
/** Bytes of one connection that are not parsed yet: an incomplete request and the data after it. */
export const queryBytesMax = 32 * 1024 * 1024;
/** The same for all connections together. */
export const queryBytesTotalMax = 512 * 1024 * 1024;

// Limits for users.
export const userNameLengthMax = 128;
export const usersMax = 1_024;
/** Patterns of keys that a user may have, and the size of its record. */
export const userPatternsMax = 64;
export const userBytesMax = 4 * 1024;
/** The longest password that ACL GENPASS makes. */
export const passwordBitsMax = 4_096;
/** Bytes that a client may have sent before it has logged in. */
export const loginBytesMax = 64 * 1024;
/** A client that has not logged in after this time is disconnected. Longer than `loginDelayMsMax`. */
export const loginMsMax = 15_000;
/** Wrong passwords from one host that are answered at once. The delay of later replies doubles each time. */
export const wrongLoginsFree = 5;
export const loginDelayFirstMs = 100;
export const loginDelayMsMax = 10_000;
/**
 * The count of a host is reset after this time without a wrong password. Below: the number of hosts that are tracked.
 */
export const loginForgetMs = 600_000;
export const loginAddressesMax = 10_000;

// Limits for a connection.
export const clientsMax = 9_000;
/** Requests that wait for their reply. */
export const requestsMax = 1024;
/** Bytes of requests that wait for their reply. */
export const requestBytesMax = 16 * 1024 * 1024;
/** Commands that a new connection may have in flight, before the size of its replies is known. */
export const windowInitial = 8;
/** Target for the bytes of replies in progress for one connection. */
export const repliesBytesMax = 16 * 1024 * 1024;
/** The initial and minimum window for the bytes of requests in flight. One request is always allowed. */
export const windowBytesMin = 64 * 1024;
/** That number is halved when a response takes this much longer than twice the fastest one of the connection. */
export const queueingMsMax = 100;
/** The number of commands is halved too when a response takes this much longer: a quarter of their timeout. */
export const stallMsMax = 1_000;
/** If more bytes than this are not parsed yet, the gateway stops reading from the client. */
export const pauseBytes = 256 * 1024;
/** Every version of the client library reads a reply of this size. */
export const callReplyBytesMax = 60 * 1024 * 1024;
/** Bytes of replies that may wait for a slow reader. Above this the client is disconnected. */
export const outputBytesMax = 192 * 1024 * 1024;
/** The same for all connections together, including replies that are not written yet. */
export const replyBytesTotalMax = 512 * 1024 * 1024;
/** If unread replies take more than this, each connection may have only one command in progress. */
export const sparingBytes = 64 * 1024 * 1024;
/** A client with more than `repliesBytesMax` of held replies that reads nothing for this time is disconnected too. */
export const deafMsMax = 10_000;
/** The slowest rate at which a client may read. It gets more time if much data is in transit. */
export const slowestBytesPerMs = 64;
/** A reply writer whose buffer grew above this is not reused. */
export const writerBytesMax = 1024 * 1024;
/** Commands of one transaction. */
export const transactionCommandsMax = 65_536;
/** Keys that one connection may watch. */
export const watchesMax = 10_000;
/**
 * Timeout of a command, including its wait for admission. Many client libraries retry after 5 s. They must have the
 * reply by then, even if the store takes `barPatienceMs` more.
 */
export const timeoutMs = 4_000;

// Calls of the client library.
/** The longest timeout that a call may ask for. The shortest is `timeoutMs`. */
export const callTimeoutMsMax = 10_000;
/** Requests for changes that wait, of one connection and of a peer. A watch has one for each cell of its range. */
export const connectionPollsMax = 4_096;
export const pollsMax = 32_768;
/** For the phase: the pause between two probes of a cell, the timeout of one, and how long its result counts. */
export const probeEveryMs = 900;
export const probeTimeoutMs = 2_000;
export const probeValidMs = 5_000;

// Blocking commands.
/** Blocked clients of a peer, and the keys that they wait for. */
export const waitersMax = 4_096;
export const awaitedKeysMax = 8_192;
/** How long a blocked client is registered with the cells of its keys. It is renewed after half of that time. */
export const registrationMs = 60_000;
/** Changes of such a key that one answer contains. */
export const awaitedRowsMax = 1_024;
export const awaitedBytesMax = 64 * 1024;
/** Minimum time between two polls for changes, if the cell cannot push them. */
export const recheckMs = 250;

// Overload.
/**
 * See `AdmissionPolicy`. If a leader does not answer within its `leaderSilenceMs`, the store sends the command again,
 * so the target always stays below that. `callsMin` is the limit of one connection, so that a single client is never
 * refused.
 */
export const admissionPolicy = {
  callsInitial: 2_048,
  callsMin: 1_024,
  callsMax: 32_768,
  targetMs: 100,
  targetMsMax: 350,
  windowMs: 100,
  standingMs: 500,
  burstWaitMs: 2_000,
  standingWaitMs: 400,
  queueMs: 50,
  bulkClientsMax: 8,
} as const;
/** Refusals in a row that are sent together. */
export const refusalsMax = 1_024;
/** How often waiting commands are checked for their timeout. */
export const reviewMs = 50;

// Listing keys.
/** Bytes of keys and values in one reply for a range. */
export const rangeBytesMax = 8 * 1024 * 1024;
/** Scan positions that are remembered, and their size. */
export const cursorsMax = 16_384;
export const cursorBytesMax = 32 * 1024 * 1024;
/** Keys that one step of a scan examines. */
export const scanRowsMax = 10_000;
/** Bytes of keys that KEYS collects. */
export const keysBytesMax = 32 * 1024 * 1024;
/** Random elements that one command may return, if elements may repeat. */
export const randomCountMax = 1_000_000;
/** The same if values or scores are returned too: Redis cannot represent twice as many. */
export const randomPairsMax = 2 ** 62;
/** Length of a client name. */
export const nameLengthMax = 512;
/** Characters of an invalid command or argument that the error message repeats. */
export const argumentTextMax = 128;

// Publish and subscribe.
/** The name of a channel or pattern. */
export const channelBytesMax = 1_024;
/** For all clients of a peer: subscriptions, distinct topics, the patterns among them, and the bytes of their names. */
export const subscriptionsMax = 1_000_000;
export const topicsMax = 100_000;
export const patternsMax = 4_096;
export const topicBytesMax = 8 * 1024 * 1024;
/** Channels in one PUBSUB NUMSUB. */
export const countedChannelsMax = 10_000;
/** A subscriber with more unread bytes than this is disconnected, as in Redis. */
export const unreadMessageBytesMax = 32 * 1024 * 1024;
/** A larger message is written to each socket from the same memory, and its publisher's next command waits for it. */
export const pipelinedPublishBytes = 16 * 1024;
/** Messages for one peer are sent when they have this size, or at the end of the turn. */
export const publishBatchBytes = 1024 * 1024;
/** Changed topics in one message to another peer. */
export const feedTopicsMax = 1_000;
/** How long a command waits for another peer. */
export const peerWaitMs = 1_000;
/** Changed topics are sent again after this time, or after the second one to a peer that has been silent. */
export const feedRetryMs = 250;
export const silentRetryMs = 4_000;
// Streams.
/** Higher counts and counters in commands are reduced to this, so that sums of them stay exact. */
export const streamCounterMax = 2 ** 52;
/** Defaults of Redis: the entries that trimming with `~` removes, that XAUTOCLAIM claims, and that XINFO lists. */
export const trimmedEntriesUsual = 10_000;
export const claimedEntriesUsual = 100;
export const describedEntriesUsual = 10;

// Bitmaps, HyperLogLog, places and sorting.
/** The highest position of a bit in a request, as in Redis. A write must also fit the longest value. */
export const bitOffsetMax = 2 ** 32 - 1;
/** Changed bytes of a string that are at most this far apart are logged as one command. */
export const patchGapBytesMax = 256;
/** A HyperLogLog with more changed bytes is logged whole. */
export const patchedBytesMax = 64;
/** The longest sparse HyperLogLog: the default of `hll-sparse-max-bytes` in Redis. */
export const sparseBytesMax = 3_000;
/** The members that a search for places reads at once. Each page is twice as long as the one before. */
export const geoFirstPageRows = 64;
export const geoPageRowsMax = 4_096;
/** The values that SORT reads for BY, and those for GET. Each counts with the overhead. */
export const sortedBytesMax = 12 * 1024 * 1024;
export const sortedValueOverheadBytes = 16;
/** The keys that SORT reads at once. */
export const sortedBatchKeys = 256;
/** The product of the lengths of the two strings of LCS, each plus one. */
export const lcsPairsMax = 2 ** 24;
/** RANDOMKEY narrows its range until fewer keys than this are left, in a limited number of steps. */
export const randomKeyPageRows = 128;
export const randomKeyStepsMax = 16;

/** How often a command that needs a higher feature level looks whether the system has reached it. */
export const levelPollMs = 20;
/** The keys of each database that SWAPDB exchanges. */
export const swappedKeysMax = 5_000;
/** The strings and numbers in the payload of RESTORE, and their bytes after decompression. */
export const restoredItemsMax = 1_000_000;
export const restoredBytesMax = 12 * 1024 * 1024;
/** The largest time or counter of a restored stream. It leaves room to count on. */
export const restoredNumberMax = 2 ** 52;

/** The steps of Lua that Redis takes in a millisecond. The budget of a program is given in such milliseconds. */
export const stepsPerMs = 1_000_000;
/** The steps that count for a command, for a row that it reads, for an element that a procedure handles, and for a byte. */
export const commandSteps = 300;
export const rowSteps = 50;
export const elementSteps = 20;
export const byteSteps = 0.25;
/** The steps for a line that a script writes to the log of its peer. */
export const logLineSteps = 10_000;
/** The live memory of one script. */
export const scriptMemoryBytesMax = 192 * 1024 * 1024;
/** The replies of one script, or of all in a transaction. */
export const scriptReplyBytesMax = 64 * 1024 * 1024;
/** The memory of the rows that one script changes. A short command such as SETRANGE or COPY can change megabytes. */
export const scriptChangeBytesMax = 512 * 1024 * 1024;
/** After a program with more steps, no other one starts for this time. */
export const longScriptSteps = 20 * stepsPerMs;
export const scriptPauseMs = 20;
/** The compiled scripts of a peer, and the size of their sources. */
export const cachedScriptsMax = 2_000;
export const cachedScriptBytesMax = 16 * 1024 * 1024;
/** Different scripts in one MULTI. All must fit the cache of the leader at once. */
export const transactionScriptsMax = 1_000;
/** The scripts of SCRIPT LOAD in the system's records, for each store. A small one counts as `loadedScriptBytesMin`. */
export const loadedScriptBytesMax = 8 * 1024 * 1024;
export const loadedScriptBytesMin = 8 * 1024;
export const loadedScriptsMax = loadedScriptBytesMax / loadedScriptBytesMin;
/** The libraries of functions of one store, and their size as JSON. */
export const librariesMax = 256;
export const libraryBytesMax = 4 * 1024 * 1024;
/** The work of the main chunk of a library, which each call repeats, in milliseconds of Redis. */
export const libraryLoadMs = 20;
/** The same for all libraries of one FUNCTION RESTORE together. */
export const librariesLoadMs = 250;
/** How long a peer trusts the libraries that it has read. A change waits this long, and a tenth more (SCRIPT-10). */
export const libraryLeaseMs = 250;
/** The stores whose libraries a peer keeps, and the attempts of a change that meets others. */
export const libraryStoresMax = 64;
export const libraryChangeTriesMax = 16;

/** The longest CLIENT PAUSE. */
export const pauseMsMax = 86_400_000;
/** Keyspace notifications: one answer of a cell, and how often a peer with subscribers reads the setting again. */
export const eventRowsMax = 4_096;
export const eventBytesMax = 4 * 1024 * 1024;
export const eventSettingCheckMs = 10_000;
/** The codes that INFO counts errors for. A script can invent any. */
export const errorCodesMax = 128;
/** How often a peer with `maxmemory` measures its heap. */
export const memoryCheckMs = 100;
/** The failed commands of one script that INFO counts. */
export const scriptFailuresMax = 16;

// CLIENT, SLOWLOG, MONITOR and INFO.
/** The lines with which one peer answers them. */
export const inspectedBytesMax = 8 * 1024 * 1024;
/** The ids in one CLIENT LIST. */
export const listedClientIdsMax = 10_000;
/** The defaults of Redis for the slow log, and the most entries that a peer keeps. */
export const slowMicrosUsual = 10_000;
export const slowEntriesUsual = 128;
export const slowEntriesMax = 10_000;
/** Commands that take constant time are logged only below this threshold. They would displace those that delay them. */
export const slowFastMicrosMax = 1_000;
/** How much of a command SLOWLOG and MONITOR show. */
export const slowLogExcerpt = { wordsMax: 32, wordBytesMax: 128 } as const;
export const monitorExcerpt = { wordsMax: 256, wordBytesMax: 4_096 } as const;
/** How often a peer with monitors asks the others for their commands, and how long that holds. */
export const monitorRenewMs = 1_000;
export const monitorLeaseMs = 10_000;
/** Commands that wait to be sent to such a peer. Further ones are only counted. */
export const monitorBacklogBytesMax = 4 * 1024 * 1024;
/** The size of a line besides its words. */
export const monitorLineBytesMin = 64;
/** INFO computes the current rate of commands over one to two periods of this length. */
export const ratePeriodMs = 1_000;
/** The spellings of command names that a peer remembers for its scripts. */
export const calledNamesMax = 1_024;
