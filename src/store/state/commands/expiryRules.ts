import { unreachable } from '../../../foundation/base/index.ts';
import type { Expiry, ExpiryCondition, PlainAnswer } from '../../command/index.ts';
import { noExpiry } from '../item.ts';
import type { StateData } from '../stateData.ts';

/** No expiry counts as later than every expiry. */
export function expiryHolds(when: ExpiryCondition, oldMs: number, newMs: number): boolean {
  switch (when) {
    case 'always':
      return true;
    case 'absent':
      return oldMs === noExpiry;
    case 'present':
      return oldMs !== noExpiry;
    case 'later':
      return newMs > oldMs;
    case 'earlier':
      return newMs < oldMs;
    case 'earlierIfPresent':
      return oldMs !== noExpiry && newMs < oldMs;
    default:
      return unreachable(when);
  }
}

/** The expiry in whole milliseconds since 1970, or `noExpiry`. Relative times count from log time. */
export function resolveExpiry(data: StateData, expiry: Expiry, oldMs = noExpiry): number {
  switch (expiry.kind) {
    case 'never':
      return noExpiry;
    case 'keep':
      return oldMs;
    case 'at':
      return wholeMs(expiry.atMs);
    case 'after':
      return wholeMs(data.timeMs + expiry.afterMs);
    default:
      return unreachable(expiry);
  }
}

function wholeMs(timeMs: number): number {
  return timeMs > 0 ? Math.min(Math.floor(timeMs), Number.MAX_SAFE_INTEGER) : 0;
}

export function lifetimeOf(data: StateData, expiresAtMs: number): PlainAnswer {
  if (expiresAtMs === noExpiry) return { kind: 'lifetime', expiresAtMs: undefined, remainingMs: undefined };
  return { kind: 'lifetime', expiresAtMs, remainingMs: Math.max(0, expiresAtMs - data.nowMs) };
}
