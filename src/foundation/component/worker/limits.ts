/** Default size of the ring buffer in each direction, in bytes. Must be a power of two. */
export const ringBytes = 1_048_576;
/** Number of bytes after which collected events are written to the ring buffer before the turn ends. */
export const chunkBytes = 16_384;
/** Maximum number of chunks read from a ring buffer before the thread handles other work. */
export const chunksPerTurn = 64;
