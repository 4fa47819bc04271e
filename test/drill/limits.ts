/** Check 1: the time for the last messages and timers of the accounts. They are retried at least every 30 s. */
export const settleMsMax = 60_000;
/** Check 2: the longest time that a client may fail while nothing names the failure. */
export const unnamedMsMax = 60_000;
/** Check 3: the time from the end of a fault until everything works and is green. */
export const recoveryMsMax = 180_000;
/** Check 4: the length of the first phase, which has no faults. */
export const quietMs = 40_000;
/** The writes that each client must complete in a row between two steps. */
export const writesBetweenSteps = 5;

/** The losses that docs/operate/folders.md states: before a crash, and after a peer is cut off. */
export const folderLagMs = 3_000;
export const cutOffServesMs = 10_000;

export const attemptEveryMs = 2_000;
/** Longer than the 10 s that the ingress waits for an instance. */
export const requestMsMax = 12_000;
/** Failures with less time between them are one outage, also if a request succeeds meanwhile. */
export const outageGapMsMax = 2.5 * attemptEveryMs;
export const statusEveryMs = 3_000;
export const commandMsMax = 400_000;
export const upgradeMsMax = 900_000;

export const backupEveryMs = 60_000;
/** The system may report an overload of the host for this long after the drill has measured it. */
export const overloadEchoMs = 90_000;
