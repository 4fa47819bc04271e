import type { Key } from '../../base/index.ts';
import { type Contact, isBetween } from '../ring/index.ts';
import { nearestAgeMax, nearestPeersMax } from './limits.ts';
import type { Acquaintance } from './messages.ts';

/** The peers nearest to a position on the ring, on both sides, as far as one peer knows. */
export class Nearest {
  readonly #self: Contact;
  /** Clockwise from this peer on, without it. */
  #all: readonly Acquaintance[] = [];

  constructor(self: Contact) {
    this.#self = self;
  }

  /** The peers after this one, the nearest first. */
  get behind(): readonly Contact[] {
    return this.#all.slice(0, nearestPeersMax).map(({ contact }) => contact);
  }

  /** The peers before this one, the nearest first. */
  get before(): readonly Contact[] {
    return this.#all
      .slice(-nearestPeersMax)
      .reverse()
      .map(({ contact }) => contact);
  }

  /** Called once per round. Drops peers that were not heard of for too many rounds. */
  grow(): void {
    this.#all = this.#all
      .map(({ contact, age }) => ({ contact, age: age + 1 }))
      .filter(({ age }) => age < nearestAgeMax);
  }

  forget({ address }: Pick<Contact, 'address'>): void {
    this.#all = this.#all.filter(({ contact }) => contact.address !== address);
  }

  /** Adds peers that were heard of. Returns true if one of them is new and near. */
  learn(some: readonly Acquaintance[]): boolean {
    const before = new Set(this.#all.map(({ contact }) => contact.id));
    const all = new Map(this.#all.map((one) => [one.contact.id, one]));
    for (const one of some) {
      const known = all.get(one.contact.id);
      if (one.contact.id !== this.#self.id && (known === undefined || one.age < known.age))
        all.set(one.contact.id, one);
    }

    this.#all = nearTo(this.#self.id, [...all.values()]);
    return this.#all.some(({ contact }) => !before.has(contact.id));
  }

  /** The known peers nearest to a position, including this peer but not the one at the position itself. */
  around(place: Key, others: readonly Acquaintance[]): readonly Acquaintance[] {
    const all = [{ contact: this.#self, age: 0 }, ...this.#all, ...others];
    const one = new Map(all.filter(({ contact }) => contact.id !== place).map((each) => [each.contact.id, each]));
    return nearTo(place, [...one.values()]);
  }
}

/** The nearest peers on each side of a position, clockwise from it on. */
function nearTo(place: Key, all: readonly Acquaintance[]): readonly Acquaintance[] {
  const order = [...all].sort((a, b) => (isBetween(place, a.contact.id, b.contact.id) ? -1 : 1));
  if (order.length <= 2 * nearestPeersMax) return order;
  return [...order.slice(0, nearestPeersMax), ...order.slice(-nearestPeersMax)];
}
