import { assert, Random } from '../../base/index.ts';
import type { Fault } from '../../component/index.ts';
import { type ClientEars, SimulatedClient } from './client.ts';
import { EventQueue, type ScheduledEvent } from './eventQueue.ts';
import { SimulatedHost, type StartPeer } from './host.ts';
import { type NetworkConditions, SimulatedNetwork } from './network.ts';
import { Trace, type TraceFilter } from './trace.ts';

/** The seed of a simulated world, its network, and what is recorded. */
export interface UniverseOptions {
  /** Decides every random choice: the same seed gives the same run. */
  readonly seed: number;
  readonly network?: Partial<NetworkConditions>;
  /** Which lines of the trace are kept; none if omitted. The hash is always computed. */
  readonly trace?: TraceFilter | undefined;
  /** When the simulation stops for good; never if omitted. */
  readonly until?: Moment | undefined;
}

/** A moment of a run: the last millisecond, or the number of the last event, that still happens. */
export interface Moment {
  readonly ms?: number;
  readonly event?: number;
}

/** A bug that occurred in a simulated peer. */
export interface HostFault {
  readonly host: string;
  readonly atMs: number;
  readonly fault: Fault;
  /** True if the fault reached the root component and ended the peer. */
  readonly isFatal: boolean;
}

/**
 * A simulated world: virtual time, a network, and hosts with disks on which peers run. A single thread handles one
 * event after the other, and the seed decides everything that is random.
 */
export class Universe {
  readonly trace: Trace;
  readonly network: SimulatedNetwork;
  /** Randomness for scenarios. It does not depend on what the peers draw. */
  readonly random: Random;
  /** Bugs that occurred so far. */
  readonly faults: HostFault[] = [];
  readonly hosts = new Map<string, SimulatedHost>();
  readonly #failpointCallbacks = new Set<{
    readonly failpoint: string;
    readonly onReached: (host: SimulatedHost) => void;
  }>();
  readonly #eventQueue = new EventQueue();
  readonly #ties: Random;
  readonly #seeds: Random;
  readonly #untilMs: number;
  readonly #untilEvent: number;
  #nowMs = 0;
  #number = 0;
  #happened = 0;
  #isStopped = false;

  constructor(options: UniverseOptions) {
    this.#seeds = new Random(options.seed);
    this.#ties = this.#seeds.fork();
    this.random = this.#seeds.fork();
    this.trace = new Trace(options.trace);
    this.#untilMs = options.until?.ms ?? Number.POSITIVE_INFINITY;
    this.#untilEvent = options.until?.event ?? Number.POSITIVE_INFINITY;
    this.network = new SimulatedNetwork(this, this.#seeds.fork(), options.network ?? {});
  }

  /** Virtual milliseconds since the start. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** The number of the current or last event, counted from 1. */
  get happened(): number {
    return this.#happened;
  }

  /** Whether the run has reached its `until`, so that no more events happen. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  /**
   * Adds a host with an empty disk. `startPeer` sets up the peer at `start` and at every restart. The host's name is
   * that of the peer, and its address is `name:7000`.
   */
  addHost(name: string, startPeer: StartPeer): SimulatedHost {
    assert(!this.hosts.has(name), () => `there is a host ${name} already`);
    const host = new SimulatedHost(this, name, this.hosts.size, this.#seeds.fork(), startPeer);
    this.hosts.set(name, host);
    return host;
  }

  /** Connects a client to the peer of a host. */
  connect(host: SimulatedHost, ears: ClientEars): SimulatedClient {
    return new SimulatedClient(this, host, this.#seeds.fork(), ears);
  }

  /** Calls `run` after a delay. Scenarios use it for their own actions. */
  after(delayMs: number, run: () => void): ScheduledEvent {
    return this.scheduleWith(delayMs, run, undefined);
  }

  /** Like `after`, for a function with an argument. @internal */
  scheduleWith<T>(delayMs: number, run: (of: T) => void, of: T): ScheduledEvent {
    const scheduledEvent = {
      atMs: this.#nowMs + Math.max(0, delayMs),
      tie: this.#ties.u32(),
      number: this.#number++,
      run: run as (of: unknown) => void,
      of,
    };
    this.#eventQueue.add(scheduledEvent);
    return scheduledEvent;
  }

  /**
   * Calls `onReached` when a host reaches this failpoint, in the middle of its turn. Returns a function that cancels
   * this.
   */
  atFailpoint(failpoint: string, onReached: (host: SimulatedHost) => void): () => void {
    const callback = { failpoint, onReached };
    this.#failpointCallbacks.add(callback);
    return () => void this.#failpointCallbacks.delete(callback);
  }

  /** @deprecated Use `atFailpoint`. */
  ambush(failpoint: string, onReached: (host: SimulatedHost) => void): () => void {
    return this.atFailpoint(failpoint, onReached);
  }

  /** @internal */
  reached(host: SimulatedHost, failpoint: string): void {
    for (const callback of this.#failpointCallbacks) {
      if (callback.failpoint !== failpoint) continue;
      this.#failpointCallbacks.delete(callback);
      callback.onReached(host);
    }
  }

  /** Handles the next event. Returns false if there is none. */
  step(): boolean {
    const scheduledEvent = this.#eventQueue.take();
    if (scheduledEvent === undefined) return false;

    this.#nowMs = scheduledEvent.atMs;
    this.#happened++;

    const { run } = scheduledEvent;
    if (run !== undefined) {
      this.trace.mix(scheduledEvent.number ^ ((scheduledEvent.atMs * 1024) | 0));
      run(scheduledEvent.of);
    }

    return true;
  }

  /** Handles all events up to a moment of virtual time, or until `isDone` returns true after an event. */
  run(untilMs: number, isDone?: () => boolean): void {
    for (let next = this.#eventQueue.nextMs; next !== undefined && next <= untilMs; next = this.#eventQueue.nextMs) {
      this.#isStopped = next > this.#untilMs || this.#happened >= this.#untilEvent;
      if (this.#isStopped) return;
      this.step();
      if (isDone?.()) return;
    }
    this.#nowMs = Math.max(this.#nowMs, Math.min(untilMs, this.#untilMs));
  }

  /** Like `run`, for a duration from now on. */
  runFor(durationMs: number, isDone?: () => boolean): void {
    this.run(this.#nowMs + durationMs, isDone);
  }

  /** Adds a line to the trace. */
  note(peer: string, kind: string, text: () => string): void {
    this.trace.note(this.#happened, this.#nowMs, peer, kind, text);
  }
}
