/** The time for one probe. */
export const probeMsMax = 3 * 60_000;
/** A machine that has failed is tested again at this interval, so that a repair needs no command. */
export const retestMs = 5 * 60_000;
export const problemLengthMax = 400;
