/** A player buffers up to this much of a file, as hls.js does. */
export const bufferMs = 30_000;
/** Time between two checks for a segment that is not announced or not needed yet. */
export const waitMs = 500;
