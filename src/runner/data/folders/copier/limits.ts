/** Files are compared and sent in parts of this size. */
export const partBytes = 64 * 1024;
/** The largest message of a link. */
export const messageBytesMax = 256 * 1024 * 1024;
/** Output that is held back, so that a slow link does not prolong a lock on a database. */
export const heldBytesMax = 32 * 1024 * 1024;
/** The pause between two rounds, and how often the mark is read meanwhile. */
export const roundMs = 400;
export const markPollMs = 50;
/** Looking through all files takes at most this share of the time. */
export const scanShareMax = 0.05;
/** A file with a younger time may change again without a new time. */
export const fileClockMs = 20;
/** A file that changes while it is read is tried again this often. Then it is sent as it was read. */
export const unstableReadsMax = 3;
/** Without a write-ahead log a lock stops writers, so passes without one are tried for this long first. */
export const unlockedPassesMs = 300;
/** How long a read lock on a database is awaited. */
export const lockMsMax = 250;
/**
 * Each new start of a write-ahead log costs a pass over its database. From this size on a lock delays that start, until
 * the log has this share of the size.
 */
export const largeDatabaseBytes = 32 * 1024 * 1024;
export const logShareMax = 1 / 8;
/** An update is refused unless this much space remains after it. */
export const reserveBytes = 256 * 1024 * 1024;
/** The `nice` value of the copier. */
export const niceness = 5;
