import { readFileSync, realpathSync } from 'node:fs';
import { attempt } from '../../base/index.ts';
import { progressCpuMs } from '../limits.ts';

const linuxTickMs = 10;

export interface ThreadActivity {
  /** The thread runs, or waits for a core. */
  readonly isRunnable: boolean;
  /** Its processor time, in whole ticks. */
  readonly cpuMs: number;
}

/** Returns the file in which Linux describes the calling thread; undefined on other systems. */
export function ownStatFile(): string | undefined {
  return attempt(() => realpathSync('/proc/thread-self/stat'));
}

/** Without that file, the time of the whole process stands for the thread. */
export function activityOf(statFile: string | undefined): ThreadActivity {
  const stat = statFile === undefined ? undefined : attempt(() => readFileSync(statFile, 'latin1'));
  if (stat === undefined)
    return { isRunnable: false, cpuMs: progressCpuMs * Math.floor(process.cpuUsage().user / 1000 / progressCpuMs) };

  // The name of the program, in parentheses, may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [userTicks, systemTicks] = fields.slice(11);
  return { isRunnable: fields[0] === 'R', cpuMs: linuxTickMs * (Number(userTicks) + Number(systemTicks)) };
}
