/** Default maximum of pending promises of one interleaved handler. Further events wait. */
export const underWayMax = 1024;
