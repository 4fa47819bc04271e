/** A tree with more entries is synced with its whole file system, because a sync of each entry would take longer. */
export const singlySyncedEntriesMax = 256;
