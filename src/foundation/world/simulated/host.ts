import { assert, type Random } from '../../base/index.ts';
import { System } from '../../component/index.ts';
import {
  type Address,
  durabilityOver,
  type Frame,
  type FrameStart,
  type FrameWriter,
  failpointTopic,
  type Identity,
  listenerOver,
  type Platform,
  type Protocols,
  transportOver,
  type Wire,
  type WireReport,
} from '../index.ts';
import { SimulatedClock } from './clock.ts';
import { SimulatedDisk } from './disk.ts';
import { frameText } from './frameText.ts';
import { SimulatedStorage } from './storage.ts';
import { SimulatedStreams } from './streams.ts';
import { SimulatedTimer } from './timer.ts';
import type { Universe } from './universe.ts';

/** One run of a peer, from its start to its end. `StartPeer` gets it to set up the peer. */
export interface PeerRun {
  readonly system: System;
  readonly platform: Platform;
}

/** Sets up a peer: creates its components in the system and starts them. */
export type StartPeer = (run: PeerRun) => void;

interface Running extends PeerRun {
  readonly storage: SimulatedStorage;
  readonly streams: SimulatedStreams;
  /** The protocols of its transport, used to decode frames for the trace. */
  readonly protocols: Record<string, Protocols[string]>;
  hear: ((report: WireReport) => void) | undefined;
}

/** A machine of the simulated world. Peers run on it one after another. */
export class SimulatedHost {
  readonly name: string;
  readonly index: number;
  readonly address: Address;
  readonly clock: SimulatedClock;
  readonly disk: SimulatedDisk;
  /** Number of cores of the machine. */
  cores = 4;
  /** How much faster than others this machine works. */
  speed = 1;
  #busyMs = 0;
  readonly #universe: Universe;
  readonly #random: Random;
  readonly #startPeer: StartPeer;
  #running: Running | undefined;
  #isStalled = false;
  #stalledUntilMs = 0;
  /** Turns that became due while it was stalled. */
  #heldTurns: (() => void)[] = [];

  constructor(universe: Universe, name: string, index: number, random: Random, startPeer: StartPeer) {
    this.#universe = universe;
    this.name = name;
    this.index = index;
    this.address = `${name}:7000`;
    this.#random = random;
    this.#startPeer = startPeer;
    this.clock = new SimulatedClock(() => universe.nowMs, random.fork());
    this.disk = new SimulatedDisk(random.fork());
    universe.network.attach(this);
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** The current run; undefined if the peer is not running. */
  get currentRun(): PeerRun | undefined {
    return this.#running;
  }

  /** @deprecated Use `currentRun`. */
  get life(): PeerRun | undefined {
    return this.#running;
  }

  /** Adds work to the load of the peer. A turn takes no virtual time, so load alone never delays an answer. */
  charge(workMs: number): void {
    this.#busyMs += workMs / this.speed;
  }

  /** Starts the peer on the disk as it is. */
  start(): void {
    assert(this.#running === undefined, () => `${this.name} runs already`);
    this.clock.restart();
    this.#universe.network.begin(this);
    this.#note('start', () => `incarnation ${this.disk.incarnation}`);

    const running = this.#newRun();
    this.#running = running;
    this.#startPeer(running);
  }

  /** Power loss: ends the peer. At most a part of the data that was not synced is on the disk. */
  crash(): void {
    this.#end('crash', (storage) => storage.endWithPower());
  }

  /** Ends the process, like kill -9 or after the peer has stopped. The data that it had written reaches the disk. */
  kill(): void {
    this.#end('kill', (storage) => storage.endWithProcess());
  }

  /**
   * Crashes the peer if it runs and starts it again: after a delay if `afterMs` is given, on an empty disk if
   * `isWiped`.
   */
  restart(options: { readonly afterMs?: number; readonly isWiped?: boolean } = {}): void {
    if (this.isRunning) this.crash();
    if (options.isWiped) this.disk.wipe();
    this.#universe.after(options.afterMs ?? 0, () => {
      if (!this.isRunning) this.start();
    });
  }

  /**
   * Stops the peer for a time. Everything that arrives meanwhile is handled afterwards. If `isAsleep`, its monotonic
   * clock stops too, as on a suspended laptop.
   */
  stall(durationMs: number, options: { readonly isAsleep?: boolean } = {}): void {
    if (!this.isRunning) return;

    this.#note('stall', () => `${durationMs} ms${options.isAsleep ? ', asleep' : ''}`);
    this.#isStalled = true;
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, this.#universe.nowMs + durationMs);
    if (options.isAsleep) this.clock.setAsleep(true);

    this.#universe.after(durationMs, () => {
      if (this.#universe.nowMs >= this.#stalledUntilMs) this.wake();
    });
  }

  /** Ends a stall. */
  wake(): void {
    if (!this.#isStalled || this.#running === undefined) return;
    this.#isStalled = false;
    this.clock.setAsleep(false);
    this.#note('wake', () => `${this.#heldTurns.length} turns waited`);
    for (const turn of this.#heldTurns.splice(0)) this.#universe.after(0, turn);
  }

  /** @internal */
  hearWire(report: WireReport): void {
    if (report.kind !== 'frame') this.#note('link', () => `${report.address} ${report.kind}`);
    this.#running?.hear?.(report);
  }

  /** The messages of a frame as this peer decodes them; none if it is not running. @internal */
  read(frame: Frame): readonly string[] {
    return this.#running === undefined ? [] : frameText(frame, this.#running.protocols);
  }

  /** The streams for a client's new connection; undefined if no component listens. @internal */
  accept(): SimulatedStreams | undefined {
    const streams = this.#running?.streams;
    return streams?.hasRoom ? streams : undefined;
  }

  #end(topic: string, settle: (storage: SimulatedStorage) => void): void {
    const running = this.#running;
    if (running === undefined) return;

    this.#note(topic, () => `after ${running.system.eventsHandled} events`);
    this.#running = undefined;
    this.#heldTurns = [];
    this.#isStalled = false;
    this.clock.setAsleep(false);
    settle(running.storage);
    running.streams.break();
    this.#universe.network.forget(this);
  }

  #newRun(): Running {
    const random = this.#random.fork();
    const schedule = (delayMs: number, run: () => void): void => this.#schedule(running, delayMs, run);
    const note = (topic: string, text: () => string): void => this.#note(topic, text);
    const storage = new SimulatedStorage(this.disk, { random: random.fork(), schedule, note });
    const streams = new SimulatedStreams();
    const timer = new SimulatedTimer(this.clock, schedule);

    const log = {
      note: (_level: string, topic: string, text: () => string): void => {
        note(topic, text);
        if (topic === failpointTopic && this.#running === running) this.#universe.reached(this, text());
      },
    };

    const wire = this.#makeWire(() => running);
    const platform: Platform = {
      identity: this.#makeIdentity(),
      address: this.address,
      world: { clock: this.clock, timer, entropy: random, storage, log },
      transport: (protocols) => {
        Object.assign(running.protocols, protocols);
        return transportOver(wire, protocols);
      },
      listener: listenerOver(streams),
      durability: durabilityOver(storage),
      meter: { read: () => ({ busyMs: this.#busyMs, cores: this.cores, ...this.disk.measured() }) },
    };

    const system = this.#makeSystem(() => running);
    const running: Running = { system, platform, storage, streams, protocols: {}, hear: undefined };
    return running;
  }

  #makeSystem(running: () => Running): System {
    // A system is always woken with the same function, so the function around it is created only once.
    let woken: { readonly run?: () => void; readonly due: () => void } = { due: () => undefined };
    return new System({
      scheduler: {
        nowMs: () => this.#universe.nowMs,
        wake: (run) => {
          if (woken.run !== run) woken = { run, due: this.#turn(running(), run) };
          this.#universe.after(0, woken.due);
        },
        after: (delayMs, run) => this.#universe.after(delayMs, this.#turn(running(), run)),
      },
      onFault: (fault) => {
        this.#universe.faults.push({ host: this.name, atMs: this.#universe.nowMs, fault, isFatal: false });
        this.#note('fault', () => `${fault.path} at ${fault.event}: ${String(fault.error)}`);
      },
      onHalt: (fault) => {
        this.#universe.faults.push({ host: this.name, atMs: this.#universe.nowMs, fault, isFatal: true });
        this.kill();
      },
    });
  }

  #makeWire(running: () => Running): Wire {
    return {
      address: this.address,
      listen: (reports) => {
        running().hear = reports.tell;
      },
      transmit: (to: Address, start: FrameStart, messages: FrameWriter) => {
        const frame = messages.take(start);
        if (this.#running === running()) this.#universe.network.transmit(this, to, frame);
      },
      // A turn takes no virtual time, so no received bytes wait.
      taken: () => undefined,
      reject: (link, reason) => this.#note('reject', () => `a frame of host ${link}: ${reason}`),
    };
  }

  #makeIdentity(): Identity {
    const { disk, name } = this;
    return {
      name,
      incarnation: disk.incarnation,
      raiseFormat: (format) => {
        if (disk.isFull) return false;
        disk.raiseFormat(format);
        return true;
      },
    };
  }

  /** Calls `run` after a delay, unless that run of the peer has ended by then. */
  #schedule(running: Running, delayMs: number, run: () => void): void {
    this.#universe.after(delayMs, () => {
      if (this.#running === running) run();
    });
  }

  /** Wraps `run`: it is called only if that run of the peer still lasts, and after the end of a stall. */
  #turn(running: Running, run: () => void): () => void {
    const due = (): void => {
      if (this.#running !== running) return;
      if (this.#isStalled) this.#heldTurns.push(due);
      else run();
    };
    return due;
  }

  #note(topic: string, text: () => string): void {
    this.#universe.note(this.name, topic, text);
  }
}
