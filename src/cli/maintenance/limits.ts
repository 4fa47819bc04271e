/** The interval at which a command asks for the progress. */
export const progressPollMs = 1_000;
/** `selfman upgrade` gives up after no peer has answered for this long. The peers go on. */
export const silenceMsMax = 10 * 60_000;
/** `selfman drain` gives up on a peer that it cannot reach for this time. */
export const unreachableMsMax = 30_000;
/** The time for the self-test of one machine, which may wait for an earlier one. */
export const checkMsMax = 25 * 60_000;
