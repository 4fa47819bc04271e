/** The rest of a turn that has lasted this long counts as busy time. */
export const longTurnMs = 50;
/** How long a peer counts as busy after a signal. Signals are 50 ms apart, but a crowded machine delays some. */
export const busySignalValidMs = 500;
/** How long a signal slows the patient clock. */
export const busyClockMs = 200;
/** The speed of the patient clock during busy time. It is above 0, so that every timeout ends. */
export const busyClockRate = 0.002;
/** A peer that was busy for the first time without a break gets the second time to catch up. */
export const behindAfterMs = 500;
export const catchUpMs = 3_000;
