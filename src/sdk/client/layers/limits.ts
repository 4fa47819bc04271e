/** Size of one part of a large value. */
export const partBytes = 256 * 1024;
/** Number of parts written in one transaction. */
export const partsPerTransaction = 16;
/** Number of keys that `deleteRange` deletes in one transaction. */
export const deletedPerTransaction = 500;
/** Maximum number of tries to read or write a large value that is changed at the same time. */
export const triesMax = 10;
