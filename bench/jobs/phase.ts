import { existsSync, readFileSync } from 'node:fs';

/** Three peers, or the processes of a rival. */
export interface Server {
  readonly url: string;
  cpuSeconds(): number;
}

/** The result of adding or working. */
export interface Phase {
  /** Jobs a second. */
  readonly rate: number;
  /** The CPU time of the server for one job. */
  readonly cpuMicros: number;
}

export type Phases = Readonly<Record<string, Phase>>;

export async function measure(server: Server, jobs: number, run: () => Promise<unknown>): Promise<Phase> {
  const startedMs = performance.now();
  const cpuBefore = server.cpuSeconds();
  await run();

  const rate = (1_000 * jobs) / (performance.now() - startedMs);
  return { rate, cpuMicros: (1e6 * (server.cpuSeconds() - cpuBefore)) / jobs };
}

/** Returns the CPU time of processes with all their children, those that have ended too. */
export function cpuSecondsOf(pids: readonly number[]): number {
  const secondsOf = (pid: number): number => {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ').slice(11, 15);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];

    return ticks.reduce((sum, one) => sum + Number(one), 0) / 100 + cpuSecondsOf(children.map(Number));
  };

  return pids.filter((pid) => existsSync(`/proc/${pid}`)).reduce((sum, pid) => sum + secondsOf(pid), 0);
}
