/** Number of bits of a key for each axis. This gives steps of 2 m around the Earth. */
export const bitsPerAxis = 24;
/** Maximum number of axes. */
export const axesMax = 4;
/** Maximum number of key ranges that represent a box. More ranges fit it more closely, but make its messages longer. */
export const rangesMax = 48;
/** Maximum number of entries in a message. */
export const entriesMax = 64;
