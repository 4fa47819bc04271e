import { setTimeout as pause } from 'node:timers/promises';

/** The monotonic time of health checks. */
export interface CheckClock {
  nowMs(): number;
  pause(ms: number): Promise<void>;
}

export const realClock: CheckClock = { nowMs: () => performance.now(), pause };
