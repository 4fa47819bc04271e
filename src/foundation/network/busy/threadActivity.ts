import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { attempt } from '../../base/index.ts';
import { progressCpuMs } from '../limits.ts';

const linuxTickMs = 10;

export interface ThreadActivity {
  /** The thread runs, waits for a core, or sleeps while another thread of the process does. */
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
  const stat = statFile === undefined ? undefined : readStat(statFile);
  if (stat === undefined) {
    const ticks = Math.floor(process.cpuUsage().user / 1000 / progressCpuMs);
    return { isRunnable: false, cpuMs: ticks * progressCpuMs };
  }

  // A thread can sleep for seconds while the helpers of its garbage collector work. A wait for the disk has state D.
  const isRunnable = stat.state === 'R' || (stat.state === 'S' && isOtherThreadRunnable());
  return { isRunnable, cpuMs: stat.cpuMs };
}

function isOtherThreadRunnable(): boolean {
  const threads = attempt(() => readdirSync('/proc/self/task')) ?? [];
  const runnable = threads.filter((id) => readStat(`/proc/self/task/${id}/stat`)?.state === 'R');
  // One of them is the calling thread.
  return runnable.length > 1;
}

function readStat(file: string): { readonly state: string; readonly cpuMs: number } | undefined {
  const text = attempt(() => readFileSync(file, 'latin1'));
  if (text === undefined) return undefined;

  // The name of the program, in parentheses, may contain spaces.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [userTicks, systemTicks] = fields.slice(11);
  return { state: fields[0]!, cpuMs: linuxTickMs * (Number(userTicks) + Number(systemTicks)) };
}
