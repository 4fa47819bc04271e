import { calmPollMs } from './limits.ts';

/** All mounts and idle servers are polled at the same moments, because waking the process costs more than the work. */
export function msUntilPoll(): number {
  const nowMs = performance.now();

  // Rounding allows for a timer that has fired early.
  return (Math.round(nowMs / calmPollMs) + 1) * calmPollMs - nowMs;
}
