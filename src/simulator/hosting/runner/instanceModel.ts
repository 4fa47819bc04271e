import { setTimeout as pause } from 'node:timers/promises';
import { type Assignment, FairShares, type Protection, type Traffic } from '../../../apps/hosting/index.ts';
import { RequestTracker } from '../../../apps/runner/ingress/index.ts';
import { brokenCommand, checkoutPath } from '../applications.ts';
import { requestWorkMs, shareTickMs } from '../limits.ts';

export interface Visit {
  readonly client: string;
  readonly url: string;
  /** The time for which it waits in the instance without a worker, as a long poll does. */
  readonly idleMs?: number;
}

/** Models an instance with one worker, behind the real fair shares. */
export class InstanceModel {
  readonly #task: Assignment;
  readonly #tracker = new RequestTracker();
  readonly #shares = new FairShares();
  /** Its requests, including those that wait for their share. */
  #open = 0;
  #timer: NodeJS.Timeout | undefined;
  #cpuMs = 0;
  /** When its worker is free, on the monotonic clock. */
  #freeMs = 0;

  constructor(task: Assignment) {
    this.#task = task;
  }

  /** Returns the sums for each release. */
  static trafficOf(instances: readonly InstanceModel[]): readonly Traffic[] {
    const sums = new Map<number, Traffic>();

    for (const instance of instances) {
      const { app, service, release } = instance.#task;
      const own = { app, service, release, cpuMs: instance.#cpuMs, ...instance.#tracker.figures };
      sums.set(release, sumOf(own, sums.get(release)));
    }

    return [...sums.values()];
  }

  get isBusy(): boolean {
    return this.#open > 0;
  }

  /** Resolves with the status of the response. */
  async serve(visit: Visit, protection: Protection = this.#shares.protection): Promise<number> {
    this.#shares.protection = protection;
    if (this.#open++ === 0) this.#timer = setInterval(() => this.#shares.tick(performance.now()), shareTickMs);

    const status = await this.#pass(visit);
    if (--this.#open === 0) clearInterval(this.#timer);
    return status;
  }

  async #pass(visit: Visit): Promise<number> {
    const ticket = this.#shares.enter(visit.client, 'GET', visit.url, performance.now());
    if (ticket.state === 'waiting')
      await new Promise<void>((resolve) => {
        ticket.onDecided = resolve;
      });
    if (ticket.state === 'refused') return 429;

    this.#shares.deliver(ticket, performance.now());
    const onResponse = this.#tracker.begin();
    await pause(visit.idleMs ?? this.#occupyWorker());

    const isFailure = this.#task.command === brokenCommand && visit.url === checkoutPath;
    onResponse(isFailure);
    this.#tracker.end();
    this.#shares.answer(ticket, performance.now());
    return isFailure ? 500 : 200;
  }

  /** Returns the time until it has done one more request. */
  #occupyWorker(): number {
    this.#cpuMs += requestWorkMs;
    this.#freeMs = Math.max(this.#freeMs, performance.now()) + requestWorkMs;

    return this.#freeMs - performance.now();
  }
}

function sumOf(one: Traffic, other: Traffic | undefined): Traffic {
  const bucketsOf = (name: 'latencies' | 'idleLatencies'): number[] =>
    one[name].map((count, i) => count + (other?.[name][i] ?? 0));

  return {
    ...one,
    requests: one.requests + (other?.requests ?? 0),
    failures: one.failures + (other?.failures ?? 0),
    cpuMs: one.cpuMs + (other?.cpuMs ?? 0),
    latencies: bucketsOf('latencies'),
    idleLatencies: bucketsOf('idleLatencies'),
  };
}
