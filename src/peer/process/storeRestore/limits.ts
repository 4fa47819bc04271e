/** A restore that has changed no key yet fails after this long without a peer, because it would discard newer writes. */
export const breakMsMax = 60_000;
/** The fence of an abandoned restore, and the receipt of a component's restore, are removed after this time. */
export const fenceKeptMs = 7 * 86_400_000;
/** The pause after a failed read of the applications. */
export const reportRetryMs = 500;
/** How long the instances of an application get to stop, and their leases to end. */
export const stopMsMax = 5 * 60_000;
export const leaseWaitMsMax = 15_000;
/** The keys and the bytes that are written at once. */
export const writtenKeysMax = 512;
export const writtenBytesMax = 4 * 2 ** 20;
/** One read of the keys to delete. */
export const deletedKeysMax = 1_000;
export const deletedBytesMax = 2 ** 20;
/** How long a command is repeated while cells do not answer, and the pause. */
export const commandMsMax = 60_000;
export const commandPauseMs = 200;
/** How often the owner of a component may take its range back before the restore has written it. */
export const componentTriesMax = 100;
/** How often a restore reads the backups if it meets damage. */
export const fetchesMax = 3;
