/** The target duration of a segment. */
export const segmentMs = 2_000;
export const segmentBytesMax = 16 * 1024 * 1024;
/** Every WebRTC implementation sends a message of this size without blocking others for long. */
export const pieceBytes = 16 * 1024;
/** The pieces are dealt out to stripes. Each stripe has its own tree of viewers. */
export const stripeCount = 4;
export const stripes: readonly number[] = Array.from({ length: stripeCount }, (_, stripe) => stripe);
export const renditionsMax = 8;
/** Number of segments in a live playlist. */
export const playlistSegments = 8;
/** Maximum number of announcements in one HTTP response. */
export const announcementsPerPage = 32;
/** The distance of players from the live edge. Deep trees need more time, so it is longer for more sites. */
export const latencyMs = 5_000;
export const largeAudienceLatencyMs = 10_000;
export const largeAudienceSites = 32;
/** A player whose latency is off by more than this plays at one of these speeds. */
export const latencyToleranceMs = 400;
export const slowRate = 0.92;
export const fastRate = 1.05;
