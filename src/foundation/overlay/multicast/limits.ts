/** Timeout for all answers to a question, before the missing ones are requested again. */
export const askMs = 4_000;
/**
 * Each peer gives the peers to which it passes a message this fraction of its own timeout, so that it can still answer
 * in time.
 */
export const patiencePart = 0.85;
/**
 * How often the keys without an answer are requested, and the pause before each retry, in which the ring can close its
 * gaps.
 */
export const askTriesMax = 4;
export const askAgainMs = 3_000;
/**
 * Maximum number of peers that pass a message on, one after the other: far more than a complete ring needs. A message
 * for keys without a holder goes round the ring, and a network that duplicates frames multiplies it on the way.
 */
export const depthMax = 64;
/** Number of messages that a peer remembers, so that it delivers each only once. */
export const rememberedMax = 1_024;
/** Maximum number of delegations for whose answers a peer waits. */
export const gatheringsMax = 1_024;
