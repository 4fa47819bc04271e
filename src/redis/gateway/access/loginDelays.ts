import type { Protection } from '../../../management/autopilot/index.ts';
import { loginAddressesMax, loginDelayFirstMs, loginDelayMsMax, loginForgetMs, wrongLoginsFree } from '../limits.ts';

interface Failures {
  count: number;
  lastMs: number;
}

/**
 * Delays the replies to wrong passwords, per client address. Correct passwords are never delayed, so an attacker cannot
 * lock others out.
 */
export class LoginDelays {
  readonly #protection: Protection;
  readonly #failures = new Map<string, Failures>();

  constructor(protection: Protection) {
    this.#protection = protection;
  }

  /** Counts a wrong password from a host, and returns the delay of its reply. */
  wrong(host: string, nowMs: number): number {
    this.#protection.wrongLogin(host);
    const known = this.#failures.get(host);
    const isOld = known === undefined || nowMs - known.lastMs > loginForgetMs;
    const count = isOld ? 1 : known.count + 1;

    // The latest is the last in the map, so the first one is the oldest.
    this.#failures.delete(host);
    this.#failures.set(host, { count, lastMs: nowMs });
    if (this.#failures.size > loginAddressesMax) this.#failures.delete(this.#failures.keys().next().value!);
    if (count <= wrongLoginsFree || !this.#protection.mayAct('login')) return 0;
    return Math.min(loginDelayMsMax, loginDelayFirstMs * 2 ** Math.min(20, count - wrongLoginsFree - 1));
  }
}
