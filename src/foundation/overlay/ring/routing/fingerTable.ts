import type { Key } from '../../../base/index.ts';
import type { Address } from '../../../world/index.ts';
import { type Contact, isBetween, isWithin } from '../contact.ts';
import { pointersMax } from '../limits.ts';

/**
 * The factor between the levels of a pointer table. A level has `arity` - 1 pointers. Powers of two, so that peers of
 * different arity work together.
 */
export type Arity = 2 | 4 | 8 | 16;

/** The question for a pointer: asks the peer of another pointer for the one 2^`doublings` positions after it. */
export interface Question {
  readonly whom: Contact;
  readonly doublings: number;
}

/**
 * Pointers to the peers that are 1, 2, 3, 4, 8, 12, 16, 32 ... positions away on the ring, with arity 4. Distances
 * count peers and not keys (Chord#, Schuett, Schintke and Reinefeld), in k-ary steps as in DKS. Each pointer is derived
 * from two shorter ones: the peer 8 away is 4 away from the one that is 4 away. So each costs one question and one
 * answer, however the keys are distributed. Every arity includes the distances 2^n, and peers ask each other for no
 * others, so each peer can have its own arity.
 */
export class FingerTable {
  readonly #self: Contact;
  /** A peer that is gone leaves a gap, so that the others keep their distances. */
  #list: (Contact | undefined)[] = [];
  #arity: Arity;
  /** The predecessors of the peers in this table, as they last reported them. */
  readonly #before = new Map<Key, Key>();

  constructor(self: Contact, arity: Arity) {
    this.#self = self;
    this.#arity = arity;
  }

  /** The nearest first. The successor, at distance 1, is not included. */
  get known(): readonly Contact[] {
    return this.#list.filter((one) => one !== undefined);
  }

  get arity(): Arity {
    return this.#arity;
  }

  /**
   * Changes the arity. Known pointers whose distances are still needed stay in use; the next refresh finds the others.
   */
  setArity(arity: Arity): void {
    const former = new Map(this.#list.map((one, index) => [distanceAt(index, this.#arity), one]));
    const last = this.#list.length === 0 ? 0 : distanceAt(this.#list.length - 1, this.#arity);
    this.#arity = arity;
    this.#list = [];
    for (let i = 0; i < pointersMax && distanceAt(i, arity) <= last; i++)
      this.#list.push(former.get(distanceAt(i, arity)));
  }

  /** The pointer to the peer 2^`doublings` positions away. The successor (0) is not in this table. */
  fingerAt(doublings: number): Contact | undefined {
    const doublingsALevel = Math.log2(this.#arity);
    const level = Math.floor(doublings / doublingsALevel);
    return this.#list[level * (this.#arity - 1) + 2 ** (doublings % doublingsALevel) - 2];
  }

  /** The question for the pointer at an index, if the ones before it are known; undefined at the end of the ring. */
  question(index: number, successor: Contact): Question | undefined {
    const before = index === 0 ? successor : this.#list[index - 1];
    if (before === undefined || index >= pointersMax || before.id === this.#self.id) return undefined;
    // All distances of a level differ by its first one, which is as far as the level below reaches.
    const level = Math.floor(index / (this.#arity - 1));
    return { whom: before, doublings: level * Math.log2(this.#arity) };
  }

  /**
   * Stores an answer. Returns false if the ring ends here, because the pointer would lead past this peer or nowhere.
   */
  learn(index: number, found: Contact | undefined, successor: Contact): boolean {
    const before = index === 0 ? successor : this.#list[index - 1];
    if (before === undefined) return false;
    if (found === undefined || !isBetween(before.id, found.id, this.#self.id)) {
      this.#list.length = Math.min(this.#list.length, index);
      return false;
    }

    const former = this.#list[index];
    if (former !== undefined && former.id !== found.id) this.#before.delete(former.id);
    this.#list[index] = found;
    return true;
  }

  /**
   * The peer at this address claims to hold the keys after `before`. If this includes the position of this peer, it
   * speaks of a ring without this peer, and so of many keys that others hold (RING-25).
   */
  learnBefore(address: Address, before: Key): void {
    const one = this.#list.find((other) => other?.address === address);
    if (one === undefined) return;
    if (isWithin(before, this.#self.id, one.id)) this.#before.delete(one.id);
    else this.#before.set(one.id, before);
  }

  /** The last claim of this peer is outdated. */
  doubt(address: Address): void {
    for (const one of this.#list) if (one?.address === address) this.#before.delete(one.id);
  }

  /** The holder of a key, if it is in this table and claimed the key when it was last asked. */
  holderOf(key: Key): Contact | undefined {
    for (let i = this.#list.length - 1; i >= 0; i--) {
      const one = this.#list[i];
      const before = one && this.#before.get(one.id);
      if (before !== undefined && isWithin(before, key, one!.id)) return one;
    }
    return undefined;
  }

  /** The pointer before an index did not answer. The one before it takes its place. */
  skip(index: number): void {
    if (index > 0) this.#list[index - 1] = index > 1 ? this.#list[index - 2] : undefined;
  }

  /** Removes a peer that is gone. */
  forget({ id }: Contact): void {
    for (const [i, one] of this.#list.entries()) if (one?.id === id) this.#list[i] = undefined;
    this.#before.delete(id);
  }

  /** The peer at this address is another one than expected. */
  correct({ id, address }: Contact): void {
    for (const [i, one] of this.#list.entries()) {
      if (one?.address === address && one.id !== id) this.#list[i] = undefined;
    }
  }

  /** The farthest pointer before a key whose peer is not suspected. */
  before(key: Key, isSuspected: (one: Contact) => boolean): Contact | undefined {
    for (let i = this.#list.length - 1; i >= 0; i--) {
      const one = this.#list[i];
      if (one !== undefined && isBetween(this.#self.id, one.id, key) && !isSuspected(one)) return one;
    }
    return undefined;
  }
}

/** The distance of the pointer at an index, in positions. */
function distanceAt(index: number, arity: Arity): number {
  const slot = index + 1;
  return (1 + (slot % (arity - 1))) * arity ** Math.floor(slot / (arity - 1));
}
