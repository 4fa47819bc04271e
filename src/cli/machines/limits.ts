/** The number of machines in one command, which installs on all of them at the same time. */
export const machinesMax = 16;
/** The length of `USER@HOST:PORT`. */
export const targetLengthMax = 300;
/** The output of one command on a machine that is kept, from its end. */
export const outputLengthMax = 256 * 1024;
/** The lines of a failed step that its error shows. */
export const logLinesMax = 15;
/** The time for a peer to become ready. */
export const startSecondsMax = 5 * 60;
/** A step that takes long says so at this interval. */
export const reminderMs = 30_000;
/** The oldest releases whose programs are new enough. */
export const oldestReleases: Readonly<Record<string, number>> = { debian: 12, ubuntu: 24.04 };
