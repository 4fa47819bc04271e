/** The number of machines in one command, which installs on all of them at the same time. */
export const machinesMax = 16;
/** The length of `USER@HOST:PORT`, and of the URL of a mirror. */
export const targetLengthMax = 300;
export const mirrorLengthMax = 2_000;
/** The size of a file with checksums of Node. */
export const checksumsBytesMax = 64 * 1024;
/** The output of one command on a machine that is kept, from its end. */
export const outputLengthMax = 256 * 1024;
/** The lines of a failed step that its error shows. */
export const logLinesMax = 15;
/** The time for one step on a machine, such as the installation of its packages. */
export const stepSecondsMax = 30 * 60;
/** The time for which another program may hold the locks of apt, as at the first boot. */
export const aptLockSecondsMax = 10 * 60;
/** The time for a peer to become ready, and for a machine to connect to the port of a peer. */
export const startSecondsMax = 5 * 60;
export const connectSecondsMax = 10;
/** A download fails after this time without data. */
export const stalledSecondsMax = 60;
/** A step that takes long says so at this interval. */
export const reminderMs = 30_000;
