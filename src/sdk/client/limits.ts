/** How long an operation waits for its cell, unless the caller sets a timeout. */
export const timeoutMs = 5_000;
/** Attempts of a transaction that meets conflicts. */
export const attemptsMax = 30;
/** Mean pause before the second attempt. It doubles with each attempt, up to the maximum. */
export const backOffMs = 2;
export const backOffMaxMs = 500;
/**
 * Lease of a reservation: how long it lasts after its last renewal (minimum, maximum and default), and how often it is
 * renewed in that time.
 */
export const leaseMsMin = 500;
export const leaseMsMax = 600_000;
export const leaseMsDefault = 10_000;
export const renewalsPerLease = 3;
/**
 * How long a transaction waits for keys that others have reserved, over all its attempts. Pauses between the checks
 * double, up to the maximum.
 */
export const lockPatienceMs = 10_000;
export const lockPauseMs = 8;
export const lockPauseMaxMs = 250;
/** Entries and bytes that one request for a range returns at most. */
export const pageRowsMax = 1_000;
export const pageBytesMax = 4 * 1024 * 1024;
/** The largest snapshot that a single command reads. Larger ones are read page by page. */
export const snapshotRowsMax = 10_000;
export const snapshotBytesMax = 8 * 1024 * 1024;
/**
 * Bytes of keys, each with its version, that a transaction may have read when it is committed. All checks are sent in
 * one command, together with ranges and writes, and the command must fit into a message.
 */
export const checkedBytesMax = 11 * 1024 * 1024;
export const checkOverheadBytes = 10;
/**
 * Bytes of values that a transaction may read as one range without a limit. It keeps them all in memory, both encoded
 * and decoded.
 */
export const rangeBytesMax = 64 * 1024 * 1024;
/** How long a watch waits for the answer of a cell, which also comes if nothing has changed. */
export const watchPatienceMs = 10_000;
/** How long a watch pauses if a cell does not answer. */
export const watchRetryMs = 200;
