import { AsyncLocalStorage } from 'node:async_hooks';
import { partitionPoint, type Random } from '../../foundation/base/index.ts';
import type { Turn } from '../appSdk/core/index.ts';
import { eventsPerInstantMax, warmUpMs, yieldEveryMs } from './limits.ts';
import { real } from './realTime.ts';

/** The part of a simulation to which the running code belongs. */
export interface Place {
  readonly process: VirtualProcess;
  /** Set in a handler, and in all that it starts. */
  readonly turn?: Turn;
}

export const currentPlace = new AsyncLocalStorage<Place>();

interface TimedEvent {
  atMs: number;
  /** The time until which it may wait if nothing else happens. */
  readonly latestMs: number;
  readonly process: VirtualProcess;
  readonly run: () => void;
}

/** An instance, or the test itself. Its timers end with it, and wait while it is paused. */
export class VirtualProcess {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** Runs a function in this process, without the async context of its caller. */
  readonly enter: <T>(run: () => T) => T;
  isDead = false;
  pausedUntilMs = 0;

  constructor(name: string, scheduler: Scheduler, random: Random) {
    this.name = name;
    this.scheduler = scheduler;
    this.random = random;
    this.enter = scheduler.outside(() => currentPlace.run({ process: this }, () => AsyncLocalStorage.snapshot()));
  }

  /** Like `AppHost.after`. */
  readonly after = (delayMs: number, run: () => void, idleDelayMs = delayMs): (() => void) => {
    const { elapsedMs } = this.scheduler;
    return this.scheduler.add({ atMs: elapsedMs + delayMs, latestMs: elapsedMs + idleDelayMs, process: this, run });
  };
}

/**
 * Virtual time. It runs one event after the other, each with all promises that it resolves. The event loop gets no turn
 * in between, so nothing but the seed decides their order.
 */
export class Scheduler {
  readonly startMs: number;
  /** Runs a function in the async context that began the simulation. */
  readonly outside = AsyncLocalStorage.snapshot();
  elapsedMs = 0;
  /** Heartbeats are not skipped before this time. */
  busyUntilMs = 0;
  isOver = false;
  /** A handler has called `process.nextTick`, as streams do. */
  hasTicks = false;
  /** By time, and those of one time in the order in which they were added. */
  #events: TimedEvent[] = [];
  readonly #lastOfInstant: (() => void)[] = [];
  #waits = 0;
  #eventsNow = 0;
  #yieldedMs = real.steadyMs();
  #wake: (() => void) | undefined;

  constructor(startMs: number) {
    this.startMs = startMs;
  }

  /** Milliseconds since 1970. */
  get nowMs(): number {
    return this.startMs + Math.floor(this.elapsedMs);
  }

  /** Returns a function that cancels the event. */
  add(event: TimedEvent): () => void {
    this.#insert(event);
    this.#wake?.();

    return () => {
      const index = this.#events.indexOf(event);
      if (index >= 0) this.#events.splice(index, 1);
    };
  }

  /** Lets time pass until the returned function is called. */
  beginWait(): () => void {
    let isWaiting = true;
    this.#waits++;
    this.#wake?.();

    return () => {
      if (isWaiting) this.#waits--;
      isWaiting = false;
    };
  }

  /** Lets time pass until the promise is settled. */
  waitFor<T>(promise: Promise<T>): Promise<T> {
    if (this.isOver) return Promise.reject(new Error('The simulation has ended. Await all that the test starts.'));
    return promise.finally(this.beginWait());
  }

  /** Calls `run` when no further event is due now. */
  atEndOfInstant(run: () => void): void {
    this.#lastOfInstant.push(run);
  }

  end(): void {
    this.isOver = true;
    this.#wake?.();
  }

  /** Runs events until the end, or until nothing is due and nothing waits. `mayYield`: real I/O may complete now. */
  async run(mayYield: () => boolean): Promise<void> {
    for (;;) {
      await this.#settle();
      const step = this.isOver ? undefined : this.#takeNext();
      if (step === undefined) return;

      step();
      if (real.steadyMs() - this.#yieldedMs < yieldEveryMs) continue;

      await this.#settle();
      if (mayYield()) await real.nextTurn();
      this.#yieldedMs = real.steadyMs();
    }
  }

  /** Waits in real time. Returns false if the simulation has neither ended nor got work by then. */
  awaitWork(msMax: number): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = real.after(msMax, () => resolve(false));

      this.#wake = () => {
        this.#wake = undefined;
        cancel();
        resolve(true);
      };
    });
  }

  /** Waits until neither promises nor ticks have work left. */
  async #settle(): Promise<void> {
    for (let isBusy = true; isBusy; isBusy ||= this.hasTicks) {
      isBusy = this.hasTicks;
      this.hasTicks = false;
      await real.afterPromises();
    }
  }

  #insert(event: TimedEvent): void {
    const events = this.#events;
    const index = partitionPoint(events, ({ atMs }) => atMs <= event.atMs);
    events.splice(index, 0, event);
  }

  #takeNext(): (() => void) | undefined {
    for (;;) {
      const isDue = (this.#events[0]?.atMs ?? Infinity) <= this.elapsedMs;
      if (!isDue && (this.#lastOfInstant.length > 0 || this.#waits === 0)) return this.#lastOfInstant.shift();
      if (!isDue) this.#skipHeartbeats();

      const event = this.#events.shift();
      if (event === undefined) return undefined;
      if (event.process.isDead) continue;

      if (event.atMs < event.process.pausedUntilMs) {
        event.atMs = event.process.pausedUntilMs;
        this.#insert(event);
        continue;
      }

      this.#moveTo(event.atMs);
      return () => event.process.enter(event.run);
    }
  }

  #moveTo(atMs: number): void {
    this.#eventsNow = atMs > this.elapsedMs ? 0 : this.#eventsNow + 1;
    this.elapsedMs = atMs;

    if (this.#eventsNow > eventsPerInstantMax)
      throw new Error('Time cannot pass, because timers or messages cause each other without a pause.');
  }

  /** Postpones the heartbeats until shortly before the next other event. */
  #skipHeartbeats(): void {
    const [first] = this.#events;
    if (first === undefined || first.latestMs <= first.atMs || this.elapsedMs < this.busyUntilMs) return;

    const neededMs = this.#events.reduce((least, { latestMs }) => Math.min(least, latestMs), Infinity) - warmUpMs;
    if (neededMs === Infinity) return;

    for (const event of this.#events) event.atMs = Math.max(event.atMs, neededMs);
  }
}
