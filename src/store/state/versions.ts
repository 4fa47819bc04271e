/**
 * Up to this many operations in one millisecond of log time have versions within that millisecond. Further ones run
 * ahead.
 */
const versionsPerMs = 2048;

/** The log time of the operation with that version, in whole milliseconds since 1970. */
export function timeOfVersion(version: number): number {
  return Math.floor(version / versionsPerMs);
}

export function firstVersionAt(timeMs: number): number {
  return Math.floor(timeMs) * versionsPerMs;
}

export function lastVersionAt(timeMs: number): number {
  return firstVersionAt(timeMs + 1) - 1;
}

/** The last millisecond that has no version above this one. */
export function lastTimeUpTo(version: number): number {
  return timeOfVersion(version + 1) - 1;
}

/** A time in microseconds that is later than that of the operation with that version, and rises with the version. */
export function microsAfterVersion(version: number): number {
  return timeOfVersion(version) * 1000 + (version % versionsPerMs) + 1;
}
