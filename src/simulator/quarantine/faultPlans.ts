import type { Random } from '../../foundation/base/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import type { Fault } from '../faults/fault.ts';
import type { Defect, WebMachines } from './webMachines.ts';

export interface FaultPlanHost {
  readonly machines: WebMachines;
  readonly hosts: readonly SimulatedHost[];
  readonly victim: SimulatedHost;
  readonly random: Random;
  after(delayMs: number, run: () => void): void;
  /** Injects a fault now and about every 35 s, each time for `lastsMs`. */
  repeat(lastsMs: number, faultOf: (round: number) => Fault | undefined): void;
}

/** The faults of one run. */
export interface FaultPlan {
  readonly name: string;
  /** A part of the cause for which the victim must be quarantined. Undefined: no peer may be. */
  readonly cause?: string;
  /** The first scrub finds the damage if nothing has read it before. The second would be too late. */
  readonly scrubEveryMs?: number;
  readonly mayHitRollout?: true;
  /** Default: as the scenario says. */
  readonly peers?: number;
  begin(host: FaultPlanHost): void;
}

const defects: readonly Defect[] = ['crashes', 'hangs', 'errors'];

function partitionOf(hosts: readonly SimulatedHost[], apart: readonly SimulatedHost[]): Fault {
  const left = apart.map(({ name }) => name);
  const right = hosts.map(({ name }) => name).filter((name) => !left.includes(name));
  return { kind: 'partition', left, right };
}

/** Damages a row in each of the engine's two slots again and again, while the peer runs. */
function damageRows(host: FaultPlanHost): void {
  for (const slot of ['', '~']) host.victim.disk.damageRow({ from: `${slot}d`, to: `${slot}e` });
  host.after(host.random.between(5_000, 15_000), () => damageRows(host));
}

export const faultPlans: readonly FaultPlan[] = [
  {
    name: 'crashing instances',
    cause: 'crashes there',
    mayHitRollout: true,
    begin: ({ machines, victim }) => machines.inflict(victim, 'crashes'),
  },
  {
    name: 'hanging instances',
    cause: 'not healthy there',
    begin: ({ machines, victim }) => machines.inflict(victim, 'hangs'),
  },
  {
    name: 'failing requests',
    cause: 'errors there',
    begin: ({ machines, victim }) => machines.inflict(victim, 'errors'),
  },
  {
    name: 'bad disk',
    cause: 'damaged data',
    // A fourth peer may have no copy.
    peers: 3,
    scrubEveryMs: 170_000,
    begin: damageRows,
  },
  {
    name: 'crash loop',
    cause: 'crashed or lost its links',
    begin: ({ repeat, victim, random }) =>
      repeat(random.between(500, 20_000), () => ({ kind: 'kill', peer: victim.name })),
  },
  {
    name: 'flapping links',
    cause: 'crashed or lost its links',
    begin: ({ repeat, hosts, victim, random }) =>
      repeat(random.between(10_000, 15_000), () => partitionOf(hosts, [victim])),
  },
  {
    name: 'release that fails everywhere',
    begin({ machines, hosts, random, after }) {
      const defect = random.pick(defects);
      for (const host of hosts) after(random.below(40_000), () => machines.inflict(host, defect));
    },
  },
  {
    name: 'graceful restarts',
    begin: ({ repeat, victim }) => repeat(10_000, () => ({ kind: 'stop', peer: victim.name })),
  },
  {
    name: 'passing overload',
    begin({ machines, victim, random, after, repeat }) {
      machines.inflict(victim, random.pick(['hangs', 'errors'] as const));
      after(random.between(30_000, 80_000), () => machines.repair(victim));
      repeat(1_500, () => ({ kind: 'stall', peer: victim.name }));
    },
  },
  {
    name: 'partitions',
    begin({ repeat, hosts }) {
      // With three peers, the same partition each time would be a flapping peer.
      repeat(12_000, (round) => partitionOf(hosts, hosts.length > 3 ? hosts.slice(-2) : [hosts[round % 3]!]));
    },
  },
  {
    name: 'four kills',
    begin({ repeat, victim, random }) {
      repeat(random.between(500, 20_000), (round) => (round < 4 ? { kind: 'kill', peer: victim.name } : undefined));
    },
  },
];
