import { execFileSync } from 'node:child_process';
import { until } from '../e2e/processes.ts';

const linesOf = (program: string, words: readonly string[]): string[] =>
  execFileSync(program, words, { encoding: 'utf8' }).split('\n').filter(Boolean);

/** Returns the processes of a network namespace and their descendants, which may have namespaces of their own. */
export function processesIn(namespace: string): Set<number> {
  const found = new Set(linesOf('ip', ['netns', 'pids', namespace]).map(Number));
  const rows = linesOf('ps', ['-eo', 'pid=,ppid=']).map((line) => line.trim().split(/\s+/).map(Number));

  for (const ancestor of found) {
    for (const [pid, parent] of rows) if (parent === ancestor) found.add(pid!);
  }

  return found;
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

export function signalProcessesIn(namespace: string, name: NodeJS.Signals): void {
  for (const pid of processesIn(namespace)) signal(pid, name);
}

/** Kills all processes of a network namespace. They are stopped first, so that none reacts to the end of another. */
export async function killProcessesIn(namespace: string): Promise<void> {
  await until(`the end of the processes in ${namespace}`, async () => {
    const pids = processesIn(namespace);

    for (const pid of pids) signal(pid, 'SIGSTOP');
    for (const pid of pids) signal(pid, 'SIGKILL');

    return pids.size === 0 || undefined;
  });
}
