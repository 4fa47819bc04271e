const megabyte = 1024 * 1024;

/** Files are compared and sent in parts of this size. */
export const partBytes = 64 * 1024;
/** Within a changed part of a database without a log, pages of this size are compared. It is SQLite's default. */
export const pageBytes = 4 * 1024;
/** The largest message of a link. */
export const messageBytesMax = 256 * megabyte;
/** Output that is held back, so that a slow link does not prolong the reading of a database. */
export const heldBytesMax = { toPeer: 32 * megabyte, toMirror: partBytes } as const;
/** Used buffers are collected after this many bytes were read. */
export const garbageBytesMax = 2 * megabyte;
/** The longest name of a file. */
export const nameBytesMax = 255;

/** The time between two rounds without a backlog, and how often the mark and busy logs are read meanwhile. */
export const roundMs = 400;
export const idlePollMs = 20;
/** A log counts as busy for this long after a commit. */
export const busyLogMs = 5_000;
/** The time of one round for databases, and again for other files, and the processor time that each gets at least. */
export const sliceMs = 150;
export const sliceProcessorMsMin = 30;
/** The bytes of databases in one round. */
export const databaseRoundBytes = 16 * megabyte;
/** The bytes and the entries of other files in one round. They adapt to the link and to the disk of the copy. */
export const roundBytes = { min: megabyte / 2, max: 16 * megabyte } as const;
export const roundEntries = { min: 32, max: 512 } as const;

/** One step reads this many parts or entries, or asks for this many hashes. */
export const stepParts = 8;
export const stepEntries = 64;
export const stepHashes = 512;
/** Larger files are sent beside the sweep, and larger changes are staged on the copy. */
export const inlineBytesMax = stepParts * partBytes;
/** The number of large files that are sent at a time. */
export const transfersMax = 8;
/** The time between two sweeps for each entry: about ten times the cost of reading its status. */
export const sweepMsPerEntry = 0.08;

/** A file with a younger time may change again without a new time. */
export const fileClockMs = 20;
/** Linux has usually written a dirty page after this time. Until then, writes through a mapping change no file time. */
export const writeBackMs = 60_000;
/** A file that changes while it is read is tried again this often. Then it is sent as it was read. */
export const unstableReadsMax = 3;

/** A pass over a database gives up after its log has started again this often while it catches up. */
export const catchUpsMax = 8;
/** Writers are suspended for a database that could not be read for this long: at most this time, and this share. */
export const suspendAfterMs = 700;
export const suspendMsMax = 3_000;
export const suspendShareMax = 0.05;
/** A database is reported after it could not be read for this long. */
export const stuckDatabaseMs = 10_000;
/** A single copy, as for a backup, fails after this many rounds that ended with a file left over. */
export const idleRoundsMax = 200;
/** A backup compares the files this often, for at most this time each, before it has their writers suspended. */
export const alignPassesMax = 2;
export const alignPassMsMax = 60_000;

/** An update is refused unless this much space remains after it. */
export const reserveBytes = 256 * megabyte;
/** The next import removes the drafts of another one after this time. */
export const importDraftKeptMs = 6 * 3_600_000;
/** The extended attributes that `selfman files` copies at once, with their paths. */
export const attributeBytesMax = 64 * 1024 * 1024;
/** It names this many things that it could not copy, and counts the others. */
export const lossesShownMax = 10;
