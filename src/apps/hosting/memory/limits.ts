const mebibyte = 1024 * 1024;

/** The memory that an instance is expected to need before its service has been measured. */
export const unmeasuredBytes = 128 * mebibyte;
/** The remembered use of a service is its measured one with this margin, rounded up to a multiple of this size. */
export const useMargin = 1.1;
export const useStepBytes = 8 * mebibyte;
/** It falls after the service has stayed below this share of it for this long. */
export const fallenShare = 0.6;
export const fallenMs = 3_600_000;
/** The start of an instance lasts this long after it is ready. From the second time on it shows a lower need too. */
export const startMs = 60_000;
export const startedMs = 45_000;

/** A machine is under pressure with less than its reserve available: this share of its memory, within these bounds. */
export const reserveShare = 0.1;
export const reserveBytesMin = 64 * mebibyte;
export const reserveBytesMax = 1024 * mebibyte;
/** So is one that would reach its reserve within the first time, at the rate of the second one. */
export const forecastMs = 180_000;
export const trendMs = 120_000;
/** Pressure must last this long. After a move, both machines rest until their reports show its effect. */
export const pressureMs = 6_000;
export const restAfterMoveMs = 12_000;
/** A move is given up after the first time. Its service stays where it is for the second one. */
export const moveMsMax = 300_000;
export const stayMs = 1_800_000;
/** A smaller instance is not worth a move. */
export const movedBytesMin = 24 * mebibyte;

/** The range of `priority`. */
export const priorityMax = 100;
/** From this number of machines on, the loss of two is checked too. */
export const doubleLossMachinesMin = 5;
