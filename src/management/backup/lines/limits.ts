/** Maximum nesting of lists and objects in a value of an import. */
export const jsonDepthMax = 1_000;
/** Smaller expiries are taken for seconds: as milliseconds they are before March 1973. */
export const earliestExpiryMs = 1e11;
/** Maximum size of one command, unless a single element is larger. Peers limit the size of commands. */
export const commandBytesGoal = 1024 * 1024;
/** Entries of a stream that are read from Redis at once, and items of a stream that one transaction writes. */
export const streamPageEntries = 256;
