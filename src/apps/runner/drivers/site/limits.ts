/** Shorter files are not compressed: they fit into one packet. */
export const compressedBytesMin = 1_024;
