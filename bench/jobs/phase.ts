/** Three peers, or one Redis. */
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
