import type { Host } from '../instance.ts';
import { machineOf } from './ledger.ts';
import { trendMs } from './limits.ts';

interface Sample {
  readonly atMs: number;
  /** By `APP ID`, for the instances that are ready. */
  readonly bytes: ReadonlyMap<string, number>;
}

const samplesPerTrend = 12;

/** Measures how fast the instances of each machine grow. An instance that starts or ends is no growth. */
export class MemoryTrends {
  /** By machine, the oldest first. */
  #samples = new Map<string, readonly Sample[]>();

  observe(hosts: readonly Host[], nowMs: number): void {
    const before = this.#samples;
    this.#samples = new Map();

    for (const machine of new Set(hosts.map(machineOf))) {
      const kept = (before.get(machine) ?? []).filter(({ atMs }) => nowMs - atMs <= trendMs);
      const isDue = kept.every(({ atMs }) => nowMs - atMs >= trendMs / samplesPerTrend);
      const own = isDue ? hosts.filter((host) => machineOf(host) === machine) : [];

      this.#samples.set(machine, isDue ? [...kept, { atMs: nowMs, bytes: new Map(own.flatMap(readyBytesOn)) }] : kept);
    }
  }

  /** Returns the bytes for each millisecond by which it has grown in both halves of the trend, so a jump is no trend. */
  growthPerMsOn(machine: string): number {
    const samples = this.#samples.get(machine) ?? [];
    if (samples.length < samplesPerTrend / 2) return 0;

    const middle = samples[Math.floor(samples.length / 2)]!;
    return Math.max(0, Math.min(rateBetween(samples[0]!, middle), rateBetween(middle, samples.at(-1)!)));
  }
}

function readyBytesOn({ instances, memory = [] }: Host): readonly (readonly [string, number])[] {
  const ready = new Set(instances.flatMap(({ app, id, state }) => (state === 'ready' ? `${app} ${id}` : [])));

  return memory.flatMap(({ app, id, ownBytes }) =>
    ownBytes !== undefined && ready.has(`${app} ${id}`) ? [[`${app} ${id}`, ownBytes] as const] : [],
  );
}

function rateBetween(from: Sample, to: Sample): number {
  const grownBytes = [...to.bytes].reduce((sum, [name, bytes]) => sum + bytes - (from.bytes.get(name) ?? bytes), 0);

  return grownBytes / (to.atMs - from.atMs);
}
