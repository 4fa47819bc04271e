/** How long the bucket may be silent in a request, how often a request is sent, and the pause after its first failure. */
export const silentMsMax = 60_000;
export const attemptsMax = 3;
export const retryMs = 500;
/** The locks that are set at once. */
export const parallelLocksMax = 8;
/** Maximum size of a response in XML. A page has 1,000 entries. */
export const xmlBytesMax = 4 * 2 ** 20;
/** Maximum length of the bucket's reason in a message. */
export const reasonLengthMax = 200;
/** Maximum number of objects in a protected repository, which is about 3 TB, and the size of their catalog as text. */
export const objectsMax = 200_000;
export const catalogBytesMax = 64 * 2 ** 20;
/** Maximum size of the first line of a catalog, and the number of those lines that are read at once. */
export const catalogHeadBytesMax = 128;
export const parallelHeadsMax = 16;
/** Maximum number of pages of one listing. */
export const pagesMax = 20_000;
/** The time between two checks that the bucket enforces its locks. */
export const probePauseMs = 24 * 3_600_000;
/** The check tries to shorten its lock by this time. */
export const probeCutMs = 10_000;
/** The header `Date` has whole seconds. */
export const dateStepMs = 1_000;
/** A refused request is signed again if the clock of the bucket has turned out to differ by more than this. */
export const signatureSkewMs = 60_000;
/** Maximum number of connections of one restic to the past state of a bucket. It opens five. */
export const connectionsMax = 64;
