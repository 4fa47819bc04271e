/** The wall clock at the start, unless the test names another time. */
export const defaultStartMs = Date.UTC(2030, 0, 1);
/** The instances of a run with faults, and of any run at most. */
export const faultyInstances = 3;
export const instancesMax = 32;
export const seedMax = 2 ** 32 - 1;

/** More runs of one timer without any time between them are an endless loop. */
export const timerRunsPerInstantMax = 10_000;
/** After an instance has come or gone, heartbeats have work to do for this long, and are not skipped. */
export const settlingMs = 10_000;
/** The time in which all instances learn of a new type, and in which they take over from those that have crashed. */
export const spreadMs = 1_000;
export const takeoverMs = 4_000;
/** Real time for which a test may wait for something outside of the simulation. */
export const outsideWaitMsMax = 3_000;

/** The chances of a fault at a handler or a commit. Each seed has one of them. */
export const faultChances = [0.05, 0.15, 0.3];
export const latencyMsMax = 2;
/** Longer than a lease, so that an instance returns after its names were taken. */
export const pauseMsMax = 5_000;
/** So few outages in a period leave each call enough of its 30 s. */
export const outagesMax = 3;
export const outagePeriodMs = 40_000;
/** How long delayed timers and messages get after `advance`, and how often they are looked for. */
export const catchUpMsMax = 120_000;
export const catchUpStepMs = 100;

/** The last lines of a run that a failure shows, and the characters of a value in them. */
export const traceLinesMax = 60;
export const traceValueLengthMax = 120;
