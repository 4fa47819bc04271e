/** How often a watched overview is sent. */
export const overviewPollMs = 2_000;
/** After making an overview the peer rests for this many times as long, up to a limit. */
export const overviewRestFactor = 200;
export const overviewRestMsMax = 30_000;
/** Maximum number of groups of cells and of findings in an overview. */
export const cellGroupsMax = 120;
export const findingsMax = 12;
/** Timeout for a request to another peer. */
export const forwardMsMax = 3_000;
/** Timeout for the commands of one request, and the number of such requests that run at once. */
export const commandsMsMax = 15_000;
export const commandRequestsMax = 16;
/** The bytes that one request reads from the Redis port: more than the largest value. */
export const relayedBytesMax = 13 * 1024 * 1024;
/** Replies that are too large keep this much of each string. Keys are shorter. */
export const cutStringBytes = 2_048;
/** A log stream polls at this interval, sends at most this many lines each time, and cuts longer lines. */
export const tailPollMs = 2_000;
export const tailLinesMax = 500;
export const tailLineLengthMax = 4_000;
/** The number of peers that a log stream follows, and the polls after which it looks for new ones. */
export const tailPeersMax = 20;
export const pollsPerPeerSearch = 5;
/** Maximum number of prefixes in a response and of reads for it, and the size of each read. */
export const prefixesMax = 40;
export const prefixReadsMax = 50;
export const prefixPageRows = 200;
export const prefixPageBytes = 256 * 1024;

/** The last lines of each log that a search reads. The peer does that in the thread of its store. */
export const tailSearchedLinesMax = 10_000;
