import { type AskProgram, type Program, programRoot } from '../../foundation/world/index.ts';
import {
  type Moment,
  type NetworkConditions,
  type PeerRun,
  type SimulatedHost,
  type TraceFilter,
  Universe,
} from '../../foundation/world/simulated/index.ts';
import { DiskDamageLimit } from '../faults/diskDamageLimit.ts';
import type { FaultTarget } from '../faults/nemesis.ts';
import { trialPeersMax } from '../limits.ts';
import type { Views } from './check.ts';

export interface TrialSystemOptions<Call, Answer, View> {
  readonly program: Program<Call, Answer, View>;
  readonly seed: number;
  readonly peers: number;
  readonly network?: Partial<NetworkConditions> | undefined;
  readonly trace?: TraceFilter | undefined;
  readonly until?: Moment | undefined;
}

/** Simulated peers that run a user's program. Clients send calls to them, and the nemesis injects faults. */
export class TrialSystem<Call, Answer, View> implements FaultTarget {
  readonly universe: Universe;
  readonly #program: Program<Call, Answer, View>;
  readonly #gone = new Set<SimulatedHost>();
  readonly #asks = new Map<SimulatedHost, AskProgram<Call, Answer>>();
  readonly #views = new Map<string, View>();
  readonly diskDamageLimit = new DiskDamageLimit(() => this.isWhole());

  constructor({ program, seed, peers, network, trace, until }: TrialSystemOptions<Call, Answer, View>) {
    this.#program = program;
    this.universe = new Universe({ seed, trace, until, ...(network === undefined ? {} : { network }) });
    const hosts = Array.from({ length: peers }, () => this.#add());
    for (const host of hosts) host.start();
  }

  get hosts(): readonly SimulatedHost[] {
    return [...this.universe.hosts.values()].filter((host) => !this.#gone.has(host));
  }

  get views(): Views<View> {
    return this.#views;
  }

  /** Sends a call to the peer of that name. `done` gets the answer. Returns false if the peer does not run. */
  ask(via: string, call: Call, done: (answer: Answer) => void): boolean {
    const host = this.universe.hosts.get(via);
    const ask = host?.isRunning ? this.#asks.get(host) : undefined;
    ask?.tell({ call, done });
    return ask !== undefined;
  }

  crash(host: SimulatedHost): void {
    host.crash();
    this.#views.delete(host.name);
  }

  kill(host: SimulatedHost): void {
    host.kill();
    this.#views.delete(host.name);
  }

  /** Peers of a trial have nothing to hand over before they stop. */
  stop(host: SimulatedHost): boolean {
    this.kill(host);
    return true;
  }

  start(host: SimulatedHost): void {
    if (!this.#gone.has(host)) host.start();
  }

  join(): SimulatedHost | undefined {
    if (this.universe.hosts.size >= trialPeersMax) return undefined;
    const host = this.#add();
    host.start();
    return host;
  }

  /** The peer ends without notice. If a program has an orderly way to leave, its clients request it with a call. */
  leave(host: SimulatedHost): boolean {
    if (this.hosts.length <= 1) return false;
    this.kill(host);
    this.#gone.add(host);
    return true;
  }

  leaderApart(): undefined {
    return undefined;
  }

  isWhole(): boolean {
    return this.hosts.every((host) => host.isRunning);
  }

  #add(): SimulatedHost {
    const host: SimulatedHost = this.universe.addHost(nameOf(this.universe.hosts.size), (run) => this.#boot(host, run));
    return host;
  }

  #boot(host: SimulatedHost, { system, platform }: PeerRun): void {
    this.#asks.delete(host);
    const { currentRun: run } = host;
    const init = {
      platform,
      peers: this.hosts.map(({ address }) => address),
      show: (view: View) => {
        if (host.currentRun === run) this.#views.set(host.name, view);
      },
    };
    system.create(programRoot(this.#program, init, (ask) => this.#asks.set(host, ask))).start();
  }
}

/** a to z, then p26, p27 and so on. */
function nameOf(index: number): string {
  return index < 26 ? String.fromCharCode(97 + index) : `p${index}`;
}
