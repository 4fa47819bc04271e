/** A peer is healthy for this long before it confirms a version. The first one also waits this long for the second. */
export const provenMs = 60_000;
/** Each later peer is healthy for this long before the next one restarts. */
export const steadyMs = 10_000;
/** A peer whose problems last or recur for this long returns to the old version. */
export const troubledMsMax = 3 * 60_000;
/** An upgrade in which no peer takes a step for this long is reverted. */
export const stalledMsMax = 30 * 60_000;
/** A drain is undone when a moved instance has restarted this often. */
export const successorRestartsMax = 3;
/** The length of a reason in the record of an upgrade. */
export const reasonLengthMax = 600;

/** A machine is healthy for this long after its turn, before the next one begins. */
export const restMs = 60_000;
/** The round of an operator ends if no machine takes a step for this long. */
export const requestStalledMsMax = 30 * 60_000;
/** With fewer machines, none can be spared. */
export const sparingMachinesMin = 3;
/** Unless the loop acts, security updates and reboots are overdue after this time. */
export const advisedMsMax = 7 * 86_400_000;
/** The interval at which a peer searches for updates. */
export const searchMs = 6 * 60 * 60_000;
