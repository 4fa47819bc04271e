import type { History } from '../history.ts';
import { clockOf } from '../timeline.ts';
import { isCausedByHost } from './hostOverload.ts';

/** Check 4. Describes the alerts before the first fault. */
export function falseAlerts(history: History): string[] {
  const firstFaultMs = Math.min(...history.faults.map(({ startMs }) => startMs));

  return history.alerts
    .filter(({ id, status, atMs }) => status === 'firing' && atMs < firstFaultMs && !isCausedByHost(history, id, atMs))
    .map(({ id, atMs, text }) => `${id} fired at ${clockOf(atMs)} without a fault: ${text}`);
}
