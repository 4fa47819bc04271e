/** How often a peer measures its machine and checks the alerts, and the number of intervals that it keeps. */
export const healthCheckMs = 5_000;
export const intervalsKept = 120;
/** A change of the processor time by less than this share of a core is not published. */
export const cpuChangeMin = 0.01;
/** How long a cell is reported after scrubbing has found different rows. */
export const differenceKeptMs = 3_600_000;
/** A source that the store has not returned after this time is unknown. */
export const storedSourceMsMax = 4_000;
/** The console and the metrics reuse the stored sources for this long. */
export const storedAgeMsMax = 4_000;
/** The list of applications waits this long for the state of their components. */
export const componentsMsMax = 500;
/** The size of the file with the samples of the free space. */
export const diskSamplesBytesMax = 8 * 1024;
