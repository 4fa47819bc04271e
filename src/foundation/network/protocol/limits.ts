/** The interval at which channels are checked. Silence is counted in ticks, so a pause of this process adds none. */
export const channelTickMs = 500;
/** The pause between a pong and the next ping. */
export const pingMs = 1_000;
/** A channel is silent after this time without a message, plus this many of its last round trips. */
export const silentMs = 2_500;
export const silentRoundTrips = 3;
/** A silent channel is broken after another one to its peer has had this many heartbeats, or after this time. */
export const overtakingHeartbeats = 2;
export const silentMsMax = 20_000;
/** Streams leave a third peer after a link of their own has worked for this long. */
export const steadyMs = 10_000;
/** The round trip of a channel is the shortest of this many. The others include waits for the processor. */
export const roundTripSamples = 8;
/** A peer is slow after two round trips of the first length, or a silence of the second. */
export const slowRoundTripMs = 700;
export const slowSilenceMs = 4_000;
