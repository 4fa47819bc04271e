import type { History } from '../history.ts';
import { overloadEchoMs } from '../limits.ts';

/** Whether a condition is true because of other programs on the host of the test bed. */
export function isCausedByHost({ hostOverloadsMs }: History, id: string, atMs: number): boolean {
  return (
    /^(overload|disk-slow|commands-slow)\//.test(id) &&
    hostOverloadsMs.some((ms) => ms <= atMs && atMs - ms <= overloadEchoMs)
  );
}
