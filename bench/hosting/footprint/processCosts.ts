import { readFileSync } from 'node:fs';
import { attempt } from '../../../src/foundation/base/index.ts';
import { processesIn } from '../../../test/fixtures/testBed/namespaceProcesses.ts';
import type { TestBed } from '../../../test/fixtures/testBed/testBed.ts';
import { pause } from '../deployedApps.mjs';

/** The first pattern that matches the command line of a process gives its kind. */
const patterns = {
  PostgreSQL: /^(\S*\/)?postgres\b/,
  applications: /^node\0server\.mjs/,
  peer: /^(selfman |\S*node\0.*\0)(start|join)\b/,
  runner: /^\S*node\0.*runner\/main\.js/,
  'volume process': /^\S*node\0.*blocks\/main\.js/,
  'other Node processes': /^\S*node\0/,
  'shells and jails': /^/,
};

export type Kind = keyof typeof patterns;
export const kinds = Object.keys(patterns) as Kind[];
export const ownKinds = kinds.filter((kind) => kind !== 'PostgreSQL' && kind !== 'applications');

/** The means over the machines. `percent` is of one core. */
export interface Cost {
  readonly processes: number;
  readonly megabytes: number;
  readonly percent: number;
  readonly wakeUps: number;
}

export type Costs = (wanted: readonly Kind[]) => Cost;

interface Sample {
  readonly kind: Kind;
  readonly machine: string;
  readonly megabytes: number;
  /** Hundredths of a second, with those of its ended children. */
  readonly ticks: number;
  /** How often its main thread has gone to sleep. */
  readonly sleeps: number;
}

function sampleOf(pid: number, machine: string): Sample {
  const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
  const command = read('cmdline');
  const times = read('stat').split(') ').at(-1)!.split(' ').slice(11, 15);

  return {
    machine,
    kind: kinds.find((kind) => patterns[kind].test(command))!,
    megabytes: Number(/^Pss: +(\d+)/m.exec(read('smaps_rollup'))![1]) / 1_024,
    ticks: times.reduce((sum, one) => sum + Number(one), 0),
    sleeps: Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(read('status'))![1]),
  };
}

export function samplesOf({ machines }: TestBed): ReadonlyMap<number, Sample> {
  const samples = new Map<number, Sample>();

  for (const { namespace, name } of machines)
    for (const pid of processesIn(namespace)) attempt(() => samples.set(pid, sampleOf(pid, name)));

  return samples;
}

/** Watches all processes of a test bed for some time. */
export async function measureCosts(bed: TestBed, seconds: number): Promise<Costs> {
  const before = samplesOf(bed);
  await pause(1_000 * seconds);
  const after = samplesOf(bed);

  return (wanted) => {
    const own = [...after].filter(([, { kind }]) => wanted.includes(kind));
    const mean = (numberOf: (sample: Sample, earlier: Sample | undefined) => number): number =>
      own.reduce((sum, [pid, sample]) => sum + numberOf(sample, before.get(pid)), 0) / bed.machines.length;

    return {
      processes: mean(() => 1),
      megabytes: mean(({ megabytes }) => megabytes),
      percent: mean(({ ticks }, earlier) => ticks - (earlier?.ticks ?? 0)) / seconds,
      wakeUps: mean(({ sleeps }, earlier) => sleeps - (earlier?.sleeps ?? 0)) / seconds,
    };
  };
}
