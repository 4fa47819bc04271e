import type { Key } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import type { Contact } from './contact.ts';
import { knownMax } from './limits.ts';

/**
 * Peers that were heard before. Through them a peer returns that has lost all others, and rings that were separated
 * find each other again. Lost peers are kept apart, and asked now and then whether they are back.
 */
export class KnownPeers {
  readonly #known = new Map<Key, Contact>();
  readonly #lost = new Map<Key, Contact>();

  /** A peer was heard. Returns true if it had been lost and is back. */
  heard(one: Contact): boolean {
    this.#known.set(one.id, one);
    if (this.#known.size > knownMax) this.#known.delete(this.#known.keys().next().value!);
    return this.#lost.delete(one.id);
  }

  knows({ id }: Contact): boolean {
    return this.#known.has(id);
  }

  lose(one: Contact): void {
    this.#known.delete(one.id);
    this.#lost.set(one.id, one);
    if (this.#lost.size > knownMax) this.#lost.delete(this.#lost.keys().next().value!);
  }

  /** A peer has left, or another one has its address: it will not return. */
  forget(id: Key): void {
    this.#known.delete(id);
    this.#lost.delete(id);
  }

  /** An address belongs to one peer only, so peers that had it before are gone for good. */
  settle({ id, address }: Contact): void {
    for (const kept of [this.#known, this.#lost]) {
      for (const one of kept.values()) if (one.address === address && one.id !== id) kept.delete(one.id);
    }
  }

  lostAt(address: Address): Contact | undefined {
    if (this.#lost.size === 0) return undefined;
    for (const one of this.#lost.values()) if (one.address === address) return one;
    return undefined;
  }

  /** The next of the lost peers, in turn. */
  nextLost(): Contact | undefined {
    const [next] = this.#lost.values();
    if (next === undefined) return undefined;
    this.#lost.delete(next.id);
    this.#lost.set(next.id, next);
    return next;
  }

  /** The known peers that are not lost. */
  get known(): readonly Contact[] {
    return [...this.#known.values()];
  }
}
