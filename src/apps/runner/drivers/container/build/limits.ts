/** The cache of an application is emptied when a build leaves it larger, or leaves less free space than it takes. */
export const cacheBytesMax = 10 * 1024 * 1024 * 1024;
/** A cache that no build has used for this long is removed. */
export const cacheIdleMsMax = 14 * 86_400_000;
/** The images that one Dockerfile uses. */
export const baseImagesMax = 32;
/** A word or a here-document after its variables are replaced. */
export const expandedLengthMax = 1024 * 1024;
/** Longer lines of output are broken, and further output of a build is dropped. */
export const lineLengthMax = 4_096;
export const outputLengthMax = 8 * 1024 * 1024;
/** The different secrets that one Dockerfile mounts, as files or as variables. */
export const secretMountsMax = 100;
