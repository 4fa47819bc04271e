/** Shorter bodies are not compressed: they fit into one packet. */
export const compressedBytesMin = 1_024;
/** Longer ones are downloads, whose clients need the length and ranges. */
export const compressedBytesMax = 32 * 1024 * 1024;
/** The responses that are compressed at the same time. Each encoder takes up to about 1.5 MB. */
export const encodersMax = 64;
export const gzipLevel = 4;
export const brotliQuality = 4;
/** The window of brotli, as a power of two. Its default takes 16 times the memory. */
export const brotliWindowBits = 18;
/** The ingress is busy above this part of one core, measured over at least this time. */
export const busyShare = 0.8;
export const loadWindowMs = 1_000;
/** A longer `Accept-Encoding` is ignored. */
export const acceptedLengthMax = 256;
