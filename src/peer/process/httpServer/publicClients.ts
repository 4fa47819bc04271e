import type { CommandClient } from '../../../apps/runner/index.ts';
import {
  loginWindowMs,
  publicAddressesMax,
  publicConnectionsMax,
  publicFailuresMax,
  publicShareMax,
} from '../core/limits.ts';
import type { PublicClient } from '../http/index.ts';

/** The limits of clients that reach the HTTP interface through the ingress (TOKEN-3). */
export class PublicClients {
  readonly #nowMs: () => number;
  /** The numbers of open connections, and of failed logins in this window, by `network`. */
  readonly #connections = new Map<string, number>();
  readonly #failures = new Map<string, number>();
  #connectionCount = 0;
  #windowEndMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs = (): number => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Returns undefined if there are too many connections. The caller calls `onClose` once. */
  admit({ host, network }: CommandClient): (PublicClient & { onClose(): void }) | undefined {
    const own = this.#connections.get(network) ?? 0;
    if (own >= publicShareMax || this.#connectionCount >= publicConnectionsMax) return undefined;

    const failures = (): number => this.#currentFailures.get(network) ?? 0;
    this.#count(network, 1);

    return {
      host,
      get isBlocked() {
        return failures() >= publicFailuresMax;
      },
      onFailedLogin: () => {
        if (failures() > 0 || this.#failures.size < publicAddressesMax) this.#failures.set(network, failures() + 1);
      },
      onClose: () => this.#count(network, -1),
    };
  }

  get #currentFailures(): ReadonlyMap<string, number> {
    if (this.#nowMs() >= this.#windowEndMs) {
      this.#failures.clear();
      this.#windowEndMs = this.#nowMs() + loginWindowMs;
    }

    return this.#failures;
  }

  #count(network: string, change: number): void {
    const count = (this.#connections.get(network) ?? 0) + change;
    this.#connectionCount += change;

    if (count === 0) this.#connections.delete(network);
    else this.#connections.set(network, count);
  }
}
