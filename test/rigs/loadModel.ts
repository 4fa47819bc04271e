import { FairShares } from '../../src/apps/hosting/overload/fairShares.ts';
import type { Ticket } from '../../src/apps/hosting/overload/ticket.ts';
import { Random } from '../../src/foundation/base/index.ts';

/** The time that a request needs a worker, or that it waits without one. */
type Need = { readonly workMs: number } | { readonly idleMs: number };
export type Work = () => Need & { readonly path?: string; readonly timeoutMs?: number };

export interface Result {
  readonly client: string;
  readonly atMs: number;
  readonly isRefused: boolean;
  readonly tookMs: number;
}

/** Clients, fair shares and an instance with some workers, in simulated time. */
export class LoadModel {
  readonly shares = new FairShares();
  readonly random: Random;
  readonly results: Result[] = [];
  nowMs = 0;
  /** The longest time that the shares have held a request. */
  longestWaitMs = 0;
  /** The next one is last. */
  readonly #events: { atMs: number; readonly run: () => void }[] = [];
  readonly #freeMs: number[];

  constructor(seed: number, workers: number) {
    this.random = new Random(seed);
    this.#freeMs = new Array<number>(workers).fill(0);
    this.#tick();
  }

  exponential(meanMs: number): number {
    return -Math.log(1 - this.random.fraction()) * meanMs;
  }

  /** Sends requests at random times, whatever their outcome. */
  atRate(client: string, perSecond: number, work: Work, untilMs = Number.POSITIVE_INFINITY): void {
    this.#after(this.exponential(1_000 / perSecond), () => {
      this.#request(client, work, () => undefined);
      if (this.nowMs < untilMs) this.atRate(client, perSecond, work, untilMs);
    });
  }

  /** Keeps some requests open. */
  inParallel(client: string, count: number, work: Work): void {
    const next = (): void => this.#request(client, work, (isRefused) => this.#after(isRefused ? 200 : 1, next));
    for (let i = 0; i < count; i++) next();
  }

  run(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; ) {
      const { atMs, run } = this.#events.pop()!;
      this.nowMs = atMs;
      run();
    }
  }

  /** The whole machine stands still. */
  stall(ms: number): void {
    for (const event of this.#events) event.atMs += ms;
    for (const worker of this.#freeMs.keys()) this.#freeMs[worker]! += ms;
  }

  /** The instance stands still, and the ingress goes on. */
  stallInstance(ms: number): void {
    this.#freeMs.fill(this.nowMs + ms);
  }

  /** Sums up the requests since a time, of the clients whose names begin with `prefix`. */
  summary(prefix: string, sinceMs = 0) {
    const all = this.results.filter(({ client, atMs }) => client.startsWith(prefix) && atMs >= sinceMs);
    const times = all.flatMap(({ isRefused, tookMs }) => (isRefused ? [] : tookMs)).sort((a, b) => a - b);
    return { served: times.length, refused: all.length - times.length, p99Ms: times[Math.floor(0.99 * times.length)]! };
  }

  #tick(): void {
    this.shares.tick(this.nowMs);
    this.#after(25, () => this.#tick());
  }

  #after(ms: number, run: () => void): void {
    const atMs = this.nowMs + ms;
    const place = this.#events.findLastIndex((one) => one.atMs > atMs) + 1;
    this.#events.splice(place, 0, { atMs, run });
  }

  #request(client: string, work: Work, onEnd: (isRefused: boolean) => void): void {
    const atMs = this.nowMs;
    const need = work();
    const ticket = this.shares.enter(client, 'GET', need.path ?? '/', atMs);
    if (need.timeoutMs !== undefined) this.#after(need.timeoutMs, () => this.shares.leave(ticket, this.nowMs));

    const end = (isRefused: boolean): void => {
      this.results.push({ client, atMs, isRefused, tookMs: this.nowMs - atMs });
      onEnd(isRefused);
    };

    const proceed = (): void => {
      this.longestWaitMs = Math.max(this.longestWaitMs, this.nowMs - atMs);

      if (ticket.state === 'refused') end(true);
      else this.#serve(ticket, need, () => end(false));
    };

    if (ticket.state === 'waiting') ticket.onDecided = () => this.#after(0, proceed);
    else proceed();
  }

  #serve(ticket: Ticket, need: Need, onEnd: () => void): void {
    this.shares.deliver(ticket, this.nowMs);
    this.#after('idleMs' in need ? need.idleMs : this.#occupy(need.workMs), () => {
      if (!ticket.isAbandoned) this.shares.answer(ticket, this.nowMs);
      onEnd();
    });
  }

  /** Returns the time until the first free worker has done the work. */
  #occupy(workMs: number): number {
    const worker = this.#freeMs.indexOf(Math.min(...this.#freeMs));
    this.#freeMs[worker] = Math.max(this.nowMs, this.#freeMs[worker]!) + workMs;
    return this.#freeMs[worker] - this.nowMs;
  }
}
