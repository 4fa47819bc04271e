/** A peer that is ready tells its launcher at this interval that it runs. */
export const heartbeatMs = 5_000;
/** A version on trial is killed if it is not ready, or then sends no heartbeat, for this long. */
export const trialSilenceMsMax = 2 * 60_000;
/** The launcher looks for the reason of a crash in this much of the last output, and waits this long for it. */
export const errorTailLength = 16_384;
export const lastOutputMs = 200;
