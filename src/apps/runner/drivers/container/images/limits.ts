/** The size of a manifest or a configuration, and the layers of an image. Docker allows 127. */
export const documentBytesMax = 4 * 1024 * 1024;
export const layersMax = 500;
/** The ports and volumes of an image that a release records. */
export const declarationsMax = 128;
/** A pull or a transfer fails after this time without progress. */
export const stalledMsMax = 120_000;
/** The time limit for asking a registry whether a tag has moved, and the size of its answer with a token. */
export const headMsMax = 5_000;
export const tokenBytesMax = 64 * 1024;
/** The time limit for unpacking, converting or building an image. */
export const workMsMax = 7_200_000;
/** How often the progress of a pull is shown, and the free space is checked. */
export const progressMs = 2_000;
export const roomPollMs = 250;
/** Work on images ends when the disk has less room. */
export const reserveBytes = 1024 * 1024 * 1024;
/** How often unused images are removed, and missing ones are fetched. */
export const tidyMs = 5_000;
/** The pause after an image could not be fetched in advance. */
export const refetchMs = 30_000;
/** A new image waits this long for a release that names it. */
export const unclaimedMs = 3_600_000;
