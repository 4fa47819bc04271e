import {
  canaryMsMax,
  canaryShare,
  failureFactor,
  failureShareMin,
  failuresFew,
  failuresMin,
  quietMs,
  requestsFew,
  requestsLeast,
  slowerFactor,
  slowerMsMin,
  slowRequestsMin,
} from '../limits.ts';
import { countIn, quantile } from '../scaling/latency.ts';
import type { Figures } from '../scaling/trafficHistory.ts';

/** The traffic of a canary and of the old release in the same time. */
export interface Comparison {
  readonly next: Figures;
  readonly old: Figures;
  readonly forMs: number;
}

/** Returns why a canary has failed; undefined if it has not. `isLast`: no more figures will come. */
export function faultOf({ next, old }: Pick<Comparison, 'next' | 'old'>, isLast = false): string | undefined {
  const most = Math.max(failureShareMin, failureFactor * (old.failures / Math.max(1, old.requests)));
  const isMostlyBad = isLast && next.failures >= failuresFew && 2 * next.failures >= next.requests;
  if ((next.failures < failuresMin && !isMostlyBad) || next.failures / next.requests <= most) return undefined;
  const others = old.failures === 0 ? 'none' : `${old.failures} of ${old.requests}`;
  return `${next.failures} of ${next.requests} requests failed, and ${others} with the old release`;
}

/** Whether its responses take much longer than those of the old release. */
export function isSlower({ next, old }: Pick<Comparison, 'next' | 'old'>): boolean {
  if (countIn(next.latencies) < slowRequestsMin || countIn(old.latencies) === 0) return false;
  const ownMs = quantile(next.latencies, 0.9);
  const oldMs = quantile(old.latencies, 0.9);
  return ownMs > slowerFactor * oldMs && ownMs > oldMs + slowerMsMin;
}

/** Whether there are enough figures to promote the canary. */
export function canPromote({ next, old, forMs }: Comparison): boolean {
  if (forMs >= canaryMsMax) return true;
  const requests = next.requests + old.requests;
  const expected = (requests / forMs) * canaryMsMax * canaryShare;
  // With few requests the needed ones may come sooner, and without any, waiting longer does not help.
  return forMs >= quietMs && expected < requestsFew && (requests === 0 || next.requests >= requestsLeast);
}
