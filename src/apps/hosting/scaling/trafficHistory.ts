import { type HostReport, noRelease, type Traffic } from '../instance.ts';
import { countIn } from './latency.ts';

/** The traffic in some interval, over all peers. */
export type Figures = Pick<Traffic, 'requests' | 'failures' | 'cpuMs' | 'latencies' | 'idleLatencies'>;

export const noFigures: Figures = { requests: 0, failures: 0, cpuMs: 0, latencies: [], idleLatencies: [] };

interface Total {
  readonly atMs: number;
  readonly figures: Figures;
}

/** Keeps the traffic of each release of each service for some minutes, summed over the ingresses of all peers. */
export class TrafficHistory {
  readonly #keptMs: number;
  /** The last counts of each peer, which begin again at 0 with its runner. */
  readonly #last = new Map<string, Total>();
  readonly #totals = new Map<string, Total[]>();
  #beganMs: number | undefined;

  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  /** How long it has counted. */
  ageMs(nowMs: number): number {
    return nowMs - (this.#beganMs ?? nowMs);
  }

  learn(hosts: readonly HostReport[], nowMs: number): void {
    const isFirst = this.#beganMs === undefined;
    this.#beganMs ??= nowMs;
    for (const { peer, life: bootId, traffic } of hosts) {
      for (const { app, service, release, ...figures } of traffic) {
        const name = nameOf(app, service, release);
        const source = `${peer} ${bootId} ${name}`;
        const before = this.#last.get(source);
        this.#last.set(source, { atMs: nowMs, figures });
        // The requests before the first report happened at an unknown time.
        if (before !== undefined || !isFirst) this.#add(name, difference(figures, before?.figures), nowMs);
      }
    }

    for (const [source, { atMs }] of this.#last) if (atMs < nowMs - this.#keptMs) this.#last.delete(source);
    for (const [name, totals] of this.#totals)
      if (totals.at(-1)!.atMs < nowMs - 2 * this.#keptMs) this.#totals.delete(name);
  }

  #add(name: string, figures: Figures, nowMs: number): void {
    const totals = this.#totals.get(name) ?? [];
    const last = totals.at(-1);
    if (figures.requests + figures.cpuMs + countIn(figures.latencies) === 0 && last !== undefined) return;

    const sum = { atMs: nowMs, figures: added(last?.figures ?? noFigures, figures) };
    if (last?.atMs === nowMs) totals[totals.length - 1] = sum;
    else totals.push(sum);
    while (totals.length > 2 && totals[1]!.atMs < nowMs - this.#keptMs) totals.shift();
    this.#totals.set(name, totals);
  }

  /** Returns the traffic of a release together with the requests that the ingresses have refused or held back (LOAD-5). */
  demandSince(app: string, service: string, release: number, sinceMs: number): Figures {
    return added(this.since(app, service, release, sinceMs), this.since(app, service, noRelease, sinceMs));
  }

  /** Returns the traffic of a release of a service since a time. */
  since(app: string, service: string, release: number, sinceMs: number): Figures {
    const totals = this.#totals.get(nameOf(app, service, release));
    const last = totals?.at(-1);
    if (totals === undefined || last === undefined) return noFigures;
    const before = totals.findLast(({ atMs }) => atMs <= sinceMs);
    return difference(last.figures, before?.figures);
  }
}

function nameOf(app: string, service: string, release: number): string {
  return `${app} ${service} ${release}`;
}

function combined(a: Figures, b: Figures, combine: (a: number, b: number) => number): Figures {
  const lists = (one: readonly number[], other: readonly number[]): readonly number[] =>
    Array.from({ length: Math.max(one.length, other.length) }, (_, i) => combine(one[i] ?? 0, other[i] ?? 0));
  return {
    requests: combine(a.requests, b.requests),
    failures: combine(a.failures, b.failures),
    cpuMs: combine(a.cpuMs, b.cpuMs),
    latencies: lists(a.latencies, b.latencies),
    idleLatencies: lists(a.idleLatencies, b.idleLatencies),
  };
}

export function added(a: Figures, b: Figures): Figures {
  return combined(a, b, (one, other) => one + other);
}

/** Counters that are lower than before were reset. */
function difference(now: Figures, before: Figures = noFigures): Figures {
  if (now.requests < before.requests || now.cpuMs < before.cpuMs) return now;
  return combined(now, before, (one, other) => one - other);
}
