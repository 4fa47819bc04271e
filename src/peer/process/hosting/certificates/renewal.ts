import { acmeRetryFirstMs, acmeRetryMsMax, problemLengthMax } from '../../limits.ts';
import type { OrderFailure } from './acmeOrder.ts';

/** The failed orders of a domain since its last certificate. */
export interface FailedOrders {
  readonly count: number;
  /** The reason of the last one. */
  readonly problem: string;
  readonly retryAtMs: number;
}

/** Returns when a third of the lifetime is left. Authorities date certificates back, so it counts from their receipt. */
export function renewalMsOf(validFromMs: number, receivedMs: number, expiresMs: number): number {
  return expiresMs - (expiresMs - Math.max(validFromMs, receivedMs)) / 3;
}

/** Adds a failure. The pause doubles with each one. */
export function withFailure(before: FailedOrders | undefined, failure: OrderFailure, nowMs: number): FailedOrders {
  const count = (before?.count ?? 0) + 1;
  const pauseMs = Math.min(acmeRetryMsMax, Math.max(failure.retryAfterMs, acmeRetryFirstMs * 2 ** (count - 1)));
  return { count, problem: failure.problem.slice(0, problemLengthMax), retryAtMs: nowMs + pauseMs };
}
