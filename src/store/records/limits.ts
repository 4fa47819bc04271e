/** Timeout of a call. */
export const recordMsMax = 5_000;
/** Number of attempts to update a record. */
export const writeAttemptsMax = 5;
/** Size of one page of a family of records. */
export const pageRowsMax = 500;
export const pageBytesMax = 4 * 1024 * 1024;
