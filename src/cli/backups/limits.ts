/** How long a peer may take to list the repository. It goes on afterwards, so the next request is faster. */
export const snapshotListMsMax = 290_000;
/** How often `backups now` asks for the state. */
export const roundPollMs = 1_000;
/** How long a problem must last until `backups now` gives up. It may be left from an earlier attempt. */
export const problemMsMax = 45_000;
/** Maximum size of a recovery file. */
export const recoveryFileBytesMax = 64 * 1024;
