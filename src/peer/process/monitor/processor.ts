import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { attempt } from '../../../foundation/base/index.ts';

export interface ThreadTimes {
  /** The processor time of this thread, and the time that it has waited for a core. */
  readonly cpuMs: number;
  readonly waitMs: number;
}

/** Repeated if the file cannot be opened for a moment, so that the times do not jump. */
let lastOfScheduler: ThreadTimes | undefined;

/** Without the statistics of Linux it returns the time of the whole process, and no wait. */
export function threadTimes(): ThreadTimes {
  const [cpuNs, waitNs] = fieldsOf('/proc/thread-self/schedstat').map(Number);
  if (cpuNs && waitNs !== undefined) lastOfScheduler = { cpuMs: cpuNs / 1e6, waitMs: waitNs / 1e6 };
  if (lastOfScheduler !== undefined) return lastOfScheduler;

  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1_000, waitMs: 0 };
}

/** Returns the number of threads of this machine that could run now. Outside Linux it is the mean of a minute. */
export function runnableThreads(): number {
  const runnableOfAll = fieldsOf('/proc/loadavg')[3];
  return runnableOfAll === undefined ? Math.round(loadavg()[0]!) : Number.parseInt(runnableOfAll, 10);
}

function fieldsOf(path: string): readonly string[] {
  return attempt(() => readFileSync(path, 'latin1').split(' ')) ?? [];
}
