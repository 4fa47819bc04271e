/** The size of a package after unpacking, and of its package.json. */
export const unpackedBytesMax = 1024 * 1024 * 1024;
export const manifestBytesMax = 1024 * 1024;
/** An installation begins only with this much free space, so that it never fills the disk of the store. */
export const freeBytesMin = 1024 * 1024 * 1024;
/** The time for npm, for the first run of the new program, and for all of an installation. */
export const npmMsMax = 10 * 60_000;
export const firstRunMsMax = 60_000;
export const installMsMax = 15 * 60_000;
