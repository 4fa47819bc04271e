import type { Key } from '../../base/index.ts';
import { type Contact, firstFrom, isBetween, isWithin } from './contact.ts';
import { besideMax, branchMax, successorsMax } from './limits.ts';

/** The next peer to ask for a key. */
export interface Stop {
  readonly to: Contact;
  readonly isLast: boolean;
}

/** The neighbours that one peer knows. A peer holds the keys after its predecessor up to its own position (RING-1). */
export class Neighbours {
  readonly self: Contact;
  #predecessor: Contact | undefined;
  #successor: Contact | undefined;
  #successors: readonly Contact[] = [];
  /** Whether the successors have not changed since the last report. */
  #isSettled = false;
  /** The branch of this peer: peers that may still have it as successor, although others are in between. */
  readonly branch = new Map<Key, Contact>();

  constructor(self: Contact) {
    this.self = self;
  }

  get predecessor(): Contact | undefined {
    return this.#predecessor;
  }

  get successor(): Contact | undefined {
    return this.#successor;
  }

  /** The successor and the peers after it, as it last reported them. */
  get successors(): readonly Contact[] {
    return this.#successors;
  }

  /** The direct neighbours. Peers that cannot reach this one may reach its neighbourhood through them. */
  get beside(): readonly Contact[] {
    const behind = this.#successors.slice(0, besideMax);
    return this.#predecessor === undefined ? behind : [this.#predecessor, ...behind];
  }

  get isAlone(): boolean {
    return this.#successor?.id === this.self.id;
  }

  /** Makes this peer a ring by itself: its own predecessor and successor. */
  beAlone(): void {
    this.#predecessor = this.self;
    this.follow(this.self, []);
  }

  /** Gives up the position: the peer holds no keys. */
  beNowhere(): void {
    this.#predecessor = undefined;
    this.#successor = undefined;
    this.#successors = [];
    this.branch.clear();
  }

  holds(key: Key): boolean {
    return this.#predecessor !== undefined && isWithin(this.#predecessor.id, key, this.self.id);
  }

  /** Whether a peer is nearer before this one than its predecessor. */
  isNearer(other: Contact): boolean {
    return this.#predecessor === undefined || isBetween(this.#predecessor.id, other.id, this.self.id);
  }

  /** Sets the predecessor. The former one may still have this peer as successor, so it is added to the branch. */
  takePredecessor(nearer: Contact): Contact | undefined {
    const former = this.#predecessor;
    this.#predecessor = nearer;
    this.branch.delete(nearer.id);
    if (former !== undefined && former.id !== nearer.id) this.hang(former);
    return former;
  }

  /** A peer has this one as its successor. */
  hang(other: Contact): void {
    if (other.id === this.self.id || other.id === this.#predecessor?.id) return;
    this.branch.set(other.id, other);
    if (this.branch.size > branchMax) this.branch.delete(this.branch.keys().next().value!);
  }

  /** Sets the successor, and the peers that it reports after itself. */
  follow(successor: Contact, behind: readonly Contact[]): void {
    this.#successor = successor;
    const list = [successor];
    for (const one of behind) {
      if (list.length >= successorsMax) break;
      if (one.id === successor.id) continue;
      // A list may continue beyond this peer if its authors do not know it. The rest would be out of order (RING-9).
      if (!isBetween(list.at(-1)!.id, one.id, this.self.id)) break;
      list.push(one);
    }

    const next = successor.id === this.self.id ? [] : list;
    const former = this.#successors;
    this.#isSettled = next.length === former.length && next.every(({ id }, i) => id === former[i]!.id);
    this.#successors = next;
  }

  /** Removes a peer that is gone. If it was the successor, the next one after it is the candidate for its place. */
  forget({ id }: Contact): void {
    this.branch.delete(id);
    this.#successors = this.#successors.filter((one) => one.id !== id);
    if (this.#successor?.id === id) this.#successor = undefined;
  }

  /**
   * The peer after this one that holds a key, as far as this peer knows: the successor, or a later one if the list is
   * stable. If this is wrong, that peer knows better.
   */
  holderBehind(key: Key, isSuspected: (one: Contact) => boolean): Contact | undefined {
    let before = this.self.id;
    for (const one of this.#isSettled ? this.#successors : this.#successors.slice(0, 1)) {
      if (isWithin(before, key, one.id)) return isSuspected(one) ? undefined : one;
      before = one.id;
    }
    return undefined;
  }

  /**
   * The peer on the branch to which a key belongs: the first one at or after it that is not skipped. If there is none,
   * the successor may be able to reach the holder: this peer and its branch are then on a branch themselves.
   */
  backward(key: Key, isSkipped: (one: Contact) => boolean): Contact | undefined {
    let first = this.inBranch(key);
    while (first !== undefined && isSkipped(first)) {
      const { id } = first;
      first = firstFrom(
        this.#hanging.filter((one) => isBetween(id, one.id, this.self.id)),
        id,
      );
    }
    return first;
  }

  /** The peer on the branch right after another one that is on it or before it; undefined if that one is elsewhere. */
  behindInBranch({ id }: Contact, isSkipped: (one: Contact) => boolean): Contact | undefined {
    if (this.#successor === undefined || isBetween(this.self.id, id, this.#successor.id)) return undefined;
    const next = this.backward(id, isSkipped);
    return next?.id === id ? undefined : next;
  }

  /** The peer on the branch to which a key before the predecessor belongs: the first one at or after it. */
  inBranch(key: Key): Contact | undefined {
    return firstFrom(this.#hanging, key);
  }

  /** All known peers right before this one. */
  get #hanging(): readonly Contact[] {
    const { branch } = this;
    return this.#predecessor === undefined ? [...branch.values()] : [...branch.values(), this.#predecessor];
  }
}
