import type { LinkFailure } from './clientHost.ts';
import { redialMs, refusedRedialMs } from './limits.ts';

/** Chooses the address to dial: the first one, and after each failure the next. Remembers why each has failed. */
export class AddressRotation {
  readonly #addresses: readonly string[];
  readonly #failures = new Map<string, LinkFailure>();
  #index = 0;
  #failedInRound = 0;

  /** `addresses`: at least one, without duplicates. */
  constructor(addresses: readonly string[]) {
    this.#addresses = addresses;
  }

  get current(): string {
    return this.#addresses[this.#index]!;
  }

  /** The number of addresses besides the current one. */
  get others(): number {
    return this.#addresses.length - 1;
  }

  /** Whether every address has failed since the last success. */
  get isExhausted(): boolean {
    return this.#failures.size === this.#addresses.length;
  }

  /** The failures since the last success, as one. It is `unreachable` unless all addresses have refused. */
  get failure(): LinkFailure {
    const failures = [...this.#failures];
    const kinds = failures.map(([, { kind }]) => kind);
    const isRefused = this.isExhausted && !kinds.includes('unreachable');
    const reasons = failures.map(([address, { reason }]) => `${address}: ${reason}`);
    return {
      kind: !isRefused ? 'unreachable' : kinds.includes('denied') ? 'denied' : 'incompatible',
      reason: reasons.join('; ') || `${this.current}: it does not answer`,
    };
  }

  onSuccess(): void {
    this.#failures.clear();
    this.#failedInRound = 0;
  }

  /** Moves on to the next address. Returns the pause before it is dialled, in milliseconds. */
  onFailure(failure: LinkFailure): number {
    this.#failures.set(this.current, failure);
    this.#index = (this.#index + 1) % this.#addresses.length;
    this.#failedInRound = (this.#failedInRound + 1) % this.#addresses.length;
    if (this.#failedInRound > 0) return 0;
    return this.failure.kind === 'unreachable' ? redialMs : refusedRedialMs;
  }
}
