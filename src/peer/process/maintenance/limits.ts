/** The interval of the checks during a drain or an upgrade, and of the look for a new upgrade. */
export const busyPollMs = 1_000;
export const idlePollMs = 5_000;
/** The time for the response of another peer. */
export const responseMsMax = 10_000;
/** The services with which a new version's ingress is tried. */
export const probedServicesMax = 8;

/** A drain is refused if an obstacle does not pass in this time. */
export const obstacleMsMax = 10_000;
/** A drain that has not ended in this time is undone. */
export const drainMsMax = 10 * 60_000;
/** A drain ends after the peer has had no work for this long, so that all others have learned the new routes. */
export const drainedSteadyMs = 2_000;
/** The record of the drained peer expires after this time, and is renewed three times as often. */
export const drainLockMs = 15_000;
/** `POST /drain` responds after this time at the latest, before proxies close a silent connection. */
export const drainRequestMs = 25_000;

/** The time for one download of the package, and the time after which no further one begins. */
export const downloadMsMax = 10 * 60_000;
export const downloadRetryMsMax = 60_000;
/** On the way back a peer waits this long for databases, folders and rollouts, which the new version may have broken. */
export const revertPatienceMs = 5 * 60_000;
