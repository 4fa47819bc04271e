import type { RateLimit } from '../service/index.ts';
import { rateClientsMax } from './limits.ts';
import { isAtOrBelow, segmentsOf } from './pathMatch.ts';

/** A token bucket, as the time at which it is full again. */
interface Bucket {
  fullMs: number;
  refusals: number;
}

interface Rule {
  readonly limit: RateLimit;
  readonly prefix: readonly string[];
  readonly buckets: Map<string, Bucket>;
}

/** Enforces the rates of a service. A client may use the requests of a whole period at once. */
export class PathRates {
  #rules = new Map<string, Rule>();

  /** An unchanged rate keeps its counts. */
  follow(limits: readonly RateLimit[]): void {
    const before = this.#rules;
    this.#rules = new Map();

    for (const limit of limits) {
      const key = JSON.stringify(limit);
      this.#rules.set(key, before.get(key) ?? { limit, prefix: segmentsOf(limit.path), buckets: new Map() });
    }
  }

  /** Counts a request, or returns the rate that it exceeds and the time until it would not. */
  take(
    client: string,
    method: string,
    target: string,
    nowMs: number,
  ): { limit: RateLimit; waitMs: number } | undefined {
    const path = segmentsOf(target);
    const rules = [...this.#rules.values()].filter((one) => hasMethod(one, method) && isAtOrBelow(path, one.prefix));

    for (const { limit, buckets } of rules) {
      const bucket = buckets.get(client);
      if (bucket === undefined) continue;

      const waitMs = Math.floor(bucket.fullMs + limit.periodMs / limit.requests - limit.periodMs - nowMs);
      if (waitMs <= 0) continue;

      bucket.refusals++;
      return { limit, waitMs };
    }

    for (const rule of rules) charge(rule, client, nowMs);
    return undefined;
  }
}

/** Frameworks answer `HEAD` with their handler for `GET`. */
function hasMethod({ limit }: Rule, method: string): boolean {
  return limit.method === '' || limit.method === method || (limit.method === 'GET' && method === 'HEAD');
}

function charge({ limit, buckets }: Rule, client: string, nowMs: number): void {
  const bucket = buckets.get(client) ?? { fullMs: nowMs, refusals: 0 };
  bucket.fullMs = Math.max(bucket.fullMs, nowMs) + limit.periodMs / limit.requests;

  if (buckets.size >= rateClientsMax) evict(buckets, nowMs);
  buckets.set(client, bucket);
}

/** LOAD-3: keeps the half that was refused most and has used most. Evicting the oldest would free an abuser. */
function evict(buckets: Map<string, Bucket>, nowMs: number): void {
  const used = [...buckets].filter(([, { fullMs }]) => fullMs > nowMs);
  used.sort(([, a], [, b]) => b.refusals - a.refusals || b.fullMs - a.fullMs);

  buckets.clear();
  for (const [client, bucket] of used.slice(0, rateClientsMax / 2)) buckets.set(client, bucket);
}
