/** Changes are replayed in groups of keys, so that only this many bytes of them are in memory. */
export const partitionBytesGoal = 32 * 1024 * 1024;
export const partitionsMax = 1_024;
/** Bytes that wait in memory for each file of such a group. */
export const spillBytesMax = 64 * 1024;
/** The elements of a collection in one line. */
export const lineElementsMax = 1_000;
/** How many snapshots of a series are tried if the newest is unreadable. */
export const snapshotTriesMax = 3;
