/** Timeout for pinning the state of a cell, with the time for the answer of its peer. */
export const pinMsMax = 18_000;
/** How long a backup waits for a cell that cannot be read, and the pause between retries. */
export const cellOpenMsMax = 30_000;
export const openAgainMs = 300;
/** After this time the caller gets the reason for the wait. Most waits are shorter. */
export const silentMsMax = 2_000;
/** How often a file that is read back gets a new time. */
export const touchMs = 5_000;
