/*
 * The first bytes of a backup. The number is the version of the format. It increases when older versions could not read
 * it. All have the same length.
 */

/** A backup without records of the system. */
export const archiveMagic = 'selfman backup 2\n';
/** A backup with `records`. Older versions would take such a piece for damage. */
export const archiveMagicWithRecords = 'selfman backup 3\n';
/** A backup of a system whose feature level allows streams, with or without `records`. */
export const archiveMagicWithStreams = 'selfman backup 4\n';
/** The formats that this version reads. The first one had no collections. */
export const archiveMagics = [
  'selfman backup 1\n',
  archiveMagic,
  archiveMagicWithRecords,
  archiveMagicWithStreams,
] as const;
/** Approximate size of a piece. A single larger value gets a piece of its own. */
export const pieceBytesGoal = 256 * 1024;
/** Maximum length of a piece: the largest key and value with their overhead. */
export const pieceBytesMax = 16 * 1024 * 1024;
/** Maximum length of the address of a repository. */
export const addressLengthMax = 2_048;
