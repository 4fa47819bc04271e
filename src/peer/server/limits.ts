/** The time for one step on a machine, such as the installation of its packages. */
export const stepSecondsMax = 30 * 60;
/** The time for which another program may hold the locks of apt, as at the first boot. */
export const aptLockSecondsMax = 10 * 60;
export const connectSecondsMax = 10;
/** A download fails after this time without data. */
export const stalledSecondsMax = 60;
/** The size of a file with checksums of Node, and the length of the URL of a mirror. */
export const checksumsBytesMax = 64 * 1024;
export const mirrorLengthMax = 2_000;
/** A new Node is taken back if its peer has not approved it in this time, or has restarted this often. */
export const nodeTrialSecondsMax = 30 * 60;
export const nodeRestartsMax = 3;
/** The output of a script that the peer reads. */
export const outputBytesMax = 8 * 2 ** 20;
/** The number of package names in a report. */
export const namesMax = 500;
