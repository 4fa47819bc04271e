import type { Entropy } from '../../world/index.ts';
import type { Contact } from '../ring/index.ts';
import { samplePeersMax, shuffledPeersMax } from './limits.ts';
import type { Acquaintance } from './messages.ts';

/** A random sample of peers that keeps changing (Cyclon's cache). */
export class Sample {
  readonly #self: Contact;
  readonly #entropy: Entropy;
  #all: readonly Acquaintance[] = [];

  constructor(self: Contact, entropy: Entropy) {
    this.#self = self;
    this.#entropy = entropy;
  }

  get contacts(): readonly Contact[] {
    return this.#all.map(({ contact }) => contact);
  }

  /**
   * Increases the age of all peers, and removes and returns the oldest one to exchange with: it either gets to know
   * this peer instead or is dead.
   */
  takeOldest(): Contact | undefined {
    this.#all = this.#all.map(({ contact, age }) => ({ contact, age: age + 1 }));
    const oldest = this.#all.reduce<Acquaintance | undefined>(
      (one, other) => (one !== undefined && one.age >= other.age ? one : other),
      undefined,
    );
    // The last one stays: a peer that may be dead is better than none.
    if (oldest !== undefined && this.#all.length > 1) this.forget(oldest.contact);
    return oldest?.contact;
  }

  forget({ address }: Contact): void {
    this.#all = this.#all.filter(({ contact }) => contact.address !== address);
  }

  /** Some random peers for another one, without that peer itself. With `isOwn`, this peer is included with age 0. */
  some(other: Contact['address'], isOwn: boolean): readonly Acquaintance[] {
    const rest = this.#all.filter(({ contact }) => contact.address !== other);
    const some: Acquaintance[] = isOwn ? [{ contact: this.#self, age: 0 }] : [];
    while (some.length < shuffledPeersMax && rest.length > 0) {
      const [drawn] = rest.splice(Math.floor(this.#entropy.fraction() * rest.length), 1);
      some.push(drawn!);
    }
    return some;
  }

  /** Adds a peer that has just answered, if there is space. */
  fill(contact: Contact): void {
    if (this.#all.length < samplePeersMax) this.merge([{ contact, age: 0 }], []);
  }

  /** Adds peers from an exchange: first in free places, then in those of peers that were given away. */
  merge(given: readonly Acquaintance[], inExchange: readonly Acquaintance[]): void {
    const all = new Map(this.#all.map((one) => [one.contact.address, one]));
    const yielding = inExchange.map(({ contact }) => contact.address).filter((address) => all.has(address));
    for (const one of given) {
      const { address } = one.contact;
      const known = all.get(address);
      if (address === this.#self.address || (known !== undefined && known.age <= one.age)) continue;

      if (known === undefined && all.size >= samplePeersMax) {
        const place = yielding.pop();
        if (place === undefined) continue;
        all.delete(place);
      }

      all.set(address, one);
    }
    this.#all = [...all.values()];
  }
}
