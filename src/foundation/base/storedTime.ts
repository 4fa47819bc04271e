/** The difference between two clocks up to which their stored times are taken as they are. */
export const clockSkewMsMax = 60_000;

/**
 * Returns how long a stored deadline still lasts; 0 after its end. No deadline was further away than `longestMs` when it
 * was set. One that is comes from a wrong clock, and is over too (CLOCK-1).
 */
export function leftUntil(deadlineMs: number, wallMs: number, longestMs: number): number {
  const leftMs = deadlineMs - wallMs;

  return leftMs > 0 && leftMs <= longestMs + clockSkewMsMax ? leftMs : 0;
}

/** Whether a stored time of an event lies further in the future than the clocks of peers may differ. */
export function isInFuture(storedMs: number, wallMs: number): boolean {
  return storedMs > wallMs + clockSkewMsMax;
}
