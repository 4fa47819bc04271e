import { isInternetName, leftUntil } from '../../../foundation/base/index.ts';
import { type CertificateOrders, letsEncrypt } from '../../../management/httpApi/index.ts';
import { acmeRetryFirstMs, acmeRetryMsMax, backdatedMsMax, problemLengthMax } from '../core/limits.ts';
import type { OrderFailure } from './acmeOrder.ts';

/** The failed orders of a domain since its last certificate. */
export interface FailedOrders {
  readonly count: number;
  /** The reason of the last one. */
  readonly problem: string;
  readonly retryAtMs: number;
}

/** An ordered certificate. The times of its validity come from the authority, and `receivedMs` from the clock of a peer. */
export interface Lifetime {
  readonly validFromMs: number;
  readonly receivedMs: number;
  readonly expiresMs: number;
}

/** Whether a domain without a certificate gets one. Only a private authority certifies a private name. */
export function mayBeginOrders(domain: string, directory: string, orders: CertificateOrders): boolean {
  return orders === 'on' && (directory !== letsEncrypt || isInternetName(domain));
}

/** Whether to order a certificate now. `held`: the present one of the domain. */
export function isOrderDue(held: Lifetime | undefined, failed: FailedOrders | undefined, wallMs: number): boolean {
  if (failed !== undefined && leftUntil(failed.retryAtMs, wallMs, acmeRetryMsMax) > 0) return false;
  if (held === undefined) return true;

  const { validFromMs, receivedMs, expiresMs } = held;

  // To a clock that is far ahead each new certificate looks old. Its orders must not use up the authority's quota.
  const wasClockAhead = receivedMs > validFromMs + backdatedMsMax;
  if (wasClockAhead && leftUntil(receivedMs + acmeRetryMsMax, wallMs, acmeRetryMsMax) > 0) return false;

  // A third of the lifetime is left. Authorities date certificates back, so it counts from their receipt.
  const beginMs = wasClockAhead ? validFromMs : Math.max(validFromMs, receivedMs);
  return wallMs >= expiresMs - (expiresMs - beginMs) / 3;
}

/** Whether a tenth of the lifetime is left, or less. Its renewal has then failed for long. */
export function isNearExpiry({ validFromMs, expiresMs }: Lifetime, wallMs: number): boolean {
  return wallMs >= expiresMs - (expiresMs - validFromMs) / 10;
}

/** Adds a failure. The pause doubles with each one. */
export function withFailure(before: FailedOrders | undefined, failure: OrderFailure, nowMs: number): FailedOrders {
  const count = (before?.count ?? 0) + 1;
  const pauseMs = Math.min(acmeRetryMsMax, Math.max(failure.retryAfterMs, acmeRetryFirstMs * 2 ** (count - 1)));
  return { count, problem: failure.problem.slice(0, problemLengthMax), retryAtMs: nowMs + pauseMs };
}
