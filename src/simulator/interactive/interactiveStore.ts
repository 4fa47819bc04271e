import { bytesOfKey, type Key } from '../../foundation/base/index.ts';
import { type PeerInfo, peersFrom, type View } from '../../foundation/membership/index.ts';
import { parseTraceLine, type TraceLine } from '../../foundation/world/simulated/index.ts';
import { History } from '../checks/history.ts';
import { checkLinearizable } from '../checks/linearizability.ts';
import { settleMs, watchedOperationsMax } from '../limits.ts';
import { SimulatedSystem } from '../simulatedSystem.ts';
import { Workload } from '../workloads/workload.ts';
import type { InteractiveRun } from './interactiveRun.ts';
import { type ManualFault, ManualFaults } from './manualFaults.ts';

/** A user's action on an interactive run of the store. Peers are given by their names. */
export type Intervention = ManualFault | { readonly kind: 'join' };

/** The state of one peer at one moment. */
export interface WatchedPeer {
  readonly name: string;
  readonly isUp: boolean;
  readonly isStalled: boolean;
  readonly hasLeft: boolean;
  /** Its position in the key space, from 0 to 1. Undefined before another peer knows it. */
  readonly place: number | undefined;
  readonly role: 'leader' | 'member' | 'none';
  /** The next peer on the ring, as this peer sees it. Undefined if it sees no other peer, or does not run. */
  readonly successor: string | undefined;
  /** The peers that this peer considers dead. */
  readonly misses: readonly string[];
  readonly cutFrom: readonly string[];
}

/** The state of the whole system at one moment. */
export interface Scene {
  readonly atMs: number;
  readonly peers: readonly WatchedPeer[];
  /** Number of client commands by result: done, refused, or with an unknown outcome. */
  readonly commands: { readonly done: number; readonly refused: number; readonly unknown: number };
  /** The violations so far, one sentence each. */
  readonly violations: readonly string[];
}

/**
 * A run of the store that a user watches while it happens. It continues only when told to, and the user can crash
 * peers, cut links and heal them. Clients send commands from `settleMs` on, up to `watchedOperationsMax` of them. The
 * same seed and the same interventions at the same moments give the same run.
 */
export class InteractiveStore implements InteractiveRun<Scene, Intervention> {
  readonly #subject: SimulatedSystem;
  readonly #history = new History();
  readonly #workload: Workload;
  readonly #places = new Map<string, number>();
  readonly #manualFaults: ManualFaults;

  constructor({ seed, peers }: { readonly seed: number; readonly peers: number }) {
    this.#subject = new SimulatedSystem({ seed, peers, reads: 'lease', trace: {} });
    this.#manualFaults = new ManualFaults(this.#subject, 'Three peers');

    const { universe } = this.#subject;
    const home = { subject: this.#subject, history: this.#history, record: () => undefined };
    const calls = { timeoutMs: 2_000, pauseMs: 400 };
    this.#workload = new Workload(home, universe.random.fork(), { ...calls, clients: 3, keys: 12, expiringKeys: 0 });
    universe.after(settleMs, () => this.#workload.start());
  }

  get nowMs(): number {
    return this.#subject.nowMs;
  }

  /** Continues the run up to a moment of virtual time. */
  advanceTo(ms: number): void {
    if (this.#history.operations.length >= watchedOperationsMax) this.#workload.stop();
    this.#subject.universe.run(ms);
  }

  /** Runs the next event. */
  step(): void {
    this.#subject.universe.step();
  }

  /** The trace lines since the last call. */
  takeLines(): readonly TraceLine[] {
    return this.#subject.universe.trace.take().map((line) => parseTraceLine(line)!);
  }

  /** Intervenes now. Returns a sentence if that is impossible. */
  perform(intervention: Intervention): string | undefined {
    if (intervention.kind !== 'join') return this.#manualFaults.perform(intervention);
    return this.#subject.join() === undefined ? 'The maximum number of peers is reached.' : undefined;
  }

  /** The current state, from the last reports of the peers. */
  snapshot(): Scene {
    const residents = this.#subject.witnesses();
    const known = residents.flatMap(({ view }) => view?.peers ?? []);
    for (const { name, seat } of known) this.#places.set(name, placeOf(seat));

    const { done, refused, unknown } = this.#workload;
    return {
      atMs: this.nowMs,
      peers: residents.map((resident) => this.#peer(resident)),
      commands: { done, refused, unknown },
      violations: this.#violations(),
    };
  }

  /** @deprecated Use `snapshot`. */
  look(): Scene {
    return this.snapshot();
  }

  /** The violations so far, and the histories of keys that are not linearizable. One sentence each. */
  judge(): readonly string[] {
    return [...this.#violations(), ...checkLinearizable(this.#history)];
  }

  #peer({ host, hasLeft, view, role }: ReturnType<SimulatedSystem['witnesses']>[number]): WatchedPeer {
    const { name, isRunning, isStalled } = host;
    const others = view === undefined ? [] : othersOf(view);
    return {
      name,
      isUp: isRunning,
      isStalled,
      hasLeft,
      place: this.#places.get(name),
      role: role === 'leader' ? 'leader' : role === undefined ? 'none' : 'member',
      successor: others[0]?.name,
      misses: missedIn(view),
      cutFrom: this.#manualFaults.cutFrom(name),
    };
  }

  #violations(): readonly string[] {
    const { universe, log, coverage, refusals } = this.#subject;
    const bugs = universe.faults.map(({ host, fault }) => `${host} had a bug, in ${fault.path} at ${fault.event}`);
    return [...bugs, ...log.violations, ...coverage.violations, ...refusals, ...this.#workload.surprises];
  }
}

/** The other peers that a peer sees as present, clockwise from its own position. */
function othersOf(view: View): readonly PeerInfo[] {
  const self = view.peers.find(({ id }) => id === view.self);
  return self === undefined ? [] : peersFrom(view, self.seat).filter(({ id }) => id !== view.self);
}

/** The first bytes of a key as a fraction. */
function placeOf(seat: Key): number {
  return bytesOfKey(seat)
    .subarray(0, 4)
    .reduce((sum, byte, i) => sum + byte / 256 ** (i + 1), 0);
}

/** The peers that a peer considers dead, sorted by name. */
function missedIn(view: View | undefined): readonly string[] {
  const dead = view?.peers.filter(({ status }) => status === 'dead') ?? [];
  return dead.map(({ name }) => name).sort();
}
