/** Earlier than each reading of the clock. */
export const never = Number.NEGATIVE_INFINITY;

/** Returns the monotonic time, which is the same in all processes of a machine. */
export function monotonicMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Converts a monotonic time to milliseconds since 1970. */
export function wallMsOf(ms: number): number {
  return Math.round(Date.now() - (monotonicMs() - ms));
}

export function sleep(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
