import type { Key } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import { type Contact, firstFrom, isBetween } from './contact.ts';
import { branchStaleSilences, vouchedHopsMax } from './limits.ts';
import type { RingMessage, RingMessageOf } from './messages.ts';
import { Neighbours, type Stop } from './neighbours.ts';
import type { Signs } from './phase.ts';
import type { RingEffects } from './ringEffects.ts';
import { SuccessorClaims } from './successorClaims.ts';
import type { Suspects } from './suspects.ts';

type Handlers = { readonly [K in PlaceKind]: (message: RingMessageOf<K>, from: Address) => void };
type PlaceKind =
  | 'join'
  | 'joinOk'
  | 'newSuccessor'
  | 'goodbye'
  | 'hint'
  | 'adopt'
  | 'adopted'
  | 'stabilise'
  | 'neighbours'
  | 'leaving';

/**
 * The relaxed ring. Every step is an agreement between two peers over one link, so a ring forms and recovers even if
 * not all pairs of peers can communicate. A peer that cannot reach its predecessor is next to the ring, on a branch. A
 * peer is adopted only if it was heard directly, never on the word of a third one (Zave's rule, RING-2).
 */
export class RelaxedRing {
  readonly neighbours: Neighbours;
  readonly #effects: RingEffects;
  readonly #suspects: Suspects;
  /** The predecessor before the current one. It is told again to a joining peer that missed the answer. */
  #formerPredecessor: Contact | undefined;
  /** The last time when the predecessor was heard, or confirmed by another peer. */
  #predecessorSignMs = 0;
  /**
   * Whether the predecessor itself says that this peer is its successor. On a branch, others must confirm that it is
   * alive.
   */
  #isPredecessorHeard = false;
  #between: Contact | undefined;
  /** The sender of the message that is being handled. */
  #from: Address | undefined;
  /** Whether the successor has another predecessor. */
  #isOnBranch = false;
  readonly #successorClaims: SuccessorClaims;
  readonly #handlers: Handlers = {
    join: (message) => this.#join(message.self),
    joinOk: (message) => this.#joinOk(message),
    newSuccessor: (message) => this.#newSuccessor(message),
    goodbye: (message) => this.#goodbye(message),
    hint: (message) => this.#hint(message.nearer),
    adopt: (message) => this.#adopt(message.self),
    adopted: (message) => this.#follow(message.self, message.successors),
    stabilise: (message) => this.#stabilise(message),
    neighbours: (message) => this.#learn(message),
    leaving: (message) => this.#part(message),
  };

  constructor(self: Contact, suspects: Suspects, effects: RingEffects) {
    this.neighbours = new Neighbours(self);
    this.#successorClaims = new SuccessorClaims(self);
    this.#suspects = suspects;
    this.#effects = effects;
  }

  get #self(): Contact {
    return this.neighbours.self;
  }

  /** Handles a message about positions. Returns false for all others. */
  receive(message: RingMessage, from: Address): boolean {
    this.#from = from;
    const handle = this.#handlers[message.kind as PlaceKind] as ((one: RingMessage, from: Address) => void) | undefined;
    handle?.(message, from);
    return handle !== undefined;
  }

  /** Asks a peer for the position before it. */
  askForPlace(to: Contact): void {
    this.#effects.send(to.address, { kind: 'join', self: this.#self });
  }

  /** Asks a peer to be the successor, even if there are others in between: the first goal is to be in a ring again. */
  askToFollow(to: Contact): void {
    this.#effects.send(to.address, { kind: 'adopt', self: this.#self });
  }

  /** Asks the successor for its neighbours. Returns the successor. */
  stabilise(): Contact | undefined {
    this.#prune();
    const { successor, predecessor, isAlone } = this.neighbours;
    if (successor === undefined || isAlone) return undefined;
    this.#effects.send(successor.address, { kind: 'stabilise', self: this.#self, predecessor });
    return successor;
  }

  /** Removes peers from the branch that were not heard for long: they lead nowhere. */
  #prune(): void {
    const staleMs = branchStaleSilences * this.#effects.silentMs;
    this.#successorClaims.prune(this.neighbours.branch, this.#effects.nowMs() - staleMs);
  }

  /** A peer does not answer. If it was the successor, this peer follows the next one. */
  lose(gone: Contact): void {
    const { neighbours } = this;
    const wasSuccessor = neighbours.successor?.id === gone.id;
    neighbours.forget(gone);
    this.#successorClaims.forget(gone.id);
    if (!wasSuccessor) return;

    this.#effects.moved();
    const [candidate] = neighbours.successors;
    if (candidate !== undefined) this.askToFollow(candidate);
  }

  /** No other peer is left: this one is a ring by itself until others are found again. */
  becomeSingleton(): void {
    this.neighbours.beAlone();
    this.#effects.moved();
  }

  /** The predecessor, if there was no sign of it for so long that other peers should be asked about it. */
  get silentPredecessor(): Contact | undefined {
    const { predecessor, isAlone } = this.neighbours;
    return isAlone || this.#sinceSignMs < this.#effects.silentMs / 2 ? undefined : predecessor;
  }

  /** The state from which the phase is derived, except for the successor's last answer. */
  get signs(): Omit<Signs, 'isSuccessorLate'> {
    const { isAlone, successor, branch } = this.neighbours;
    return {
      isAlone,
      hasSuccessor: successor !== undefined,
      isPredecessorThere: this.#isPredecessorThere(),
      isPredecessorHeard: this.#isPredecessorHeard,
      isInBranch: this.#isOnBranch || branch.size > 0,
    };
  }

  /** Whether this peer is not between two others that both hear it. Then another peer may hold the same keys. */
  get isAdrift(): boolean {
    return this.#isOnBranch || !this.#isPredecessorHeard || !this.#isPredecessorThere();
  }

  /** Leaves the ring. The neighbours are told about each other, so that they do not have to find out. */
  leave(): void {
    const { self, predecessor, successor, successors, branch } = this.neighbours;
    const known = new Map([...branch.values(), predecessor, successor].flatMap((one) => (one ? [[one.id, one]] : [])));
    known.delete(self.id);
    for (const { address } of known.values()) {
      this.#effects.send(address, { kind: 'leaving', self, predecessor, successors });
    }

    this.neighbours.beNowhere();
    this.#effects.moved();
  }

  #part({ self: leaver, predecessor, successors }: RingMessageOf<'leaving'>): void {
    const { neighbours } = this;
    const isBefore = neighbours.predecessor?.id === leaver.id;
    const isBehind = neighbours.successor?.id === leaver.id;
    this.#successorClaims.forget(leaver.id);
    neighbours.forget(leaver);

    const next = successors.find(({ id }) => id !== this.#self.id);
    if (isBefore && predecessor !== undefined && predecessor.id !== this.#self.id) {
      this.#takePredecessor(predecessor, false);
      neighbours.branch.delete(leaver.id);
    }

    if (isBehind && next === undefined) return this.becomeSingleton();

    if (isBehind) this.#effects.moved();
    if (isBehind && next !== undefined) this.askToFollow(next);
  }

  /** A peer is gone for good, because another one has its address. */
  bury(gone: Contact): void {
    if (this.neighbours.predecessor?.id === gone.id) this.#predecessorSignMs = Number.NEGATIVE_INFINITY;
    this.lose(gone);
  }

  get #sinceSignMs(): number {
    return this.#effects.nowMs() - this.#predecessorSignMs;
  }

  /**
   * Whether the predecessor keeps its place against peers that are farther away. A predecessor that was heard keeps it
   * until it is silent. One that was never heard, or that only others hear, keeps it longer: it may be alive and hold
   * its keys (RING-3).
   */
  #isPredecessorThere(): boolean {
    const { predecessor } = this.neighbours;
    if (predecessor === undefined) return false;
    if (!this.#isPredecessorHeard) return this.#sinceSignMs < this.#effects.unheardMs;
    return !this.#suspects.has(predecessor) && this.#sinceSignMs < this.#effects.silentMs;
  }

  /** A peer between this one and its successor that does not answer. */
  get unreachableSuccessor(): Contact | undefined {
    return this.#between !== undefined && this.#suspects.has(this.#between) ? this.#between : undefined;
  }

  /**
   * Another peer has heard one that this peer does not hear. If it is nearer than the predecessor, it holds the keys
   * before it. If it is nearer than the successor, it cannot be followed, but perhaps one of its neighbours can.
   */
  vouch({ whom, beside, hops }: Omit<RingMessageOf<'vouched'>, 'kind'>): void {
    const { neighbours } = this;
    if (neighbours.successor === undefined || neighbours.isAlone) return;

    const nearer = beside.filter(
      (one) => isBetween(this.#self.id, one.id, neighbours.successor!.id) && !this.#suspects.has(one),
    );
    const nearest = firstFrom(nearer, this.#self.id);
    if (nearest !== undefined) this.askToFollow(nearest);
    if (isBetween(this.#self.id, whom.id, neighbours.successor.id)) this.askToFollow(whom);

    if (neighbours.predecessor?.id === whom.id) {
      this.#predecessorSignMs = this.#effects.nowMs();
      if (this.#suspects.has(whom)) this.#isPredecessorHeard = false;
    } else if (neighbours.isNearer(whom) || !this.#isPredecessorThere()) {
      this.#takePredecessor(whom, false);
    } else if (hops < vouchedHopsMax) {
      // Its position is farther back, where a peer of the branch may not know it.
      const next = neighbours.behindInBranch(whom, (one) => this.#suspects.has(one));
      if (next !== undefined) this.#effects.send(next.address, { kind: 'vouched', whom, beside, hops: hops + 1 });
    }
  }

  #join(joiner: Contact): void {
    const { neighbours } = this;
    if (joiner.id === this.#self.id) return;
    if (neighbours.successor === undefined) return this.#effects.send(joiner.address, { kind: 'tryLater' });

    const isKnown = neighbours.predecessor?.id === joiner.id;
    if (isKnown || neighbours.isAlone || neighbours.isNearer(joiner) || !this.#isPredecessorThere()) {
      return this.#admit(joiner);
    }

    const elsewhere = isBetween(this.#self.id, joiner.id, neighbours.successor.id)
      ? neighbours.successor
      : neighbours.inBranch(joiner.id);
    if (elsewhere !== undefined) this.#effects.send(joiner.address, { kind: 'goTo', to: elsewhere });
  }

  #admit(joiner: Contact): void {
    const { neighbours } = this;
    this.#takePredecessor(joiner);

    const { self, successors } = neighbours;
    const predecessor = this.#formerPredecessor ?? self;
    this.#effects.send(joiner.address, { kind: 'joinOk', self, predecessor, successors });
    // A ring of one peer now has two: each is the predecessor and the successor of the other.
    if (neighbours.isAlone) this.#follow(joiner, []);
  }

  /** Tells the peers on the branch about the nearer one, which keeps branches short. */
  #takePredecessor(nearer: Contact, isHeard = true): void {
    const { branch } = this.neighbours;
    for (const one of branch.values()) {
      if (one.id !== nearer.id) this.#effects.send(one.address, { kind: 'hint', nearer });
    }

    this.#predecessorSignMs = this.#effects.nowMs();
    this.#isPredecessorHeard = isHeard;

    const former = this.neighbours.takePredecessor(nearer);
    if (former?.id !== nearer.id) this.#formerPredecessor = former;
    this.#effects.moved();
  }

  #joinOk({ self: successor, predecessor, successors }: RingMessageOf<'joinOk'>): void {
    const { neighbours } = this;
    const { successor: present } = neighbours;
    const isWanted = present === undefined || isBetween(this.#self.id, successor.id, present.id);
    if (!isWanted && present.id !== successor.id) {
      return this.#effects.send(successor.address, { kind: 'goodbye', self: this.#self, nearer: present });
    }

    const isNew = neighbours.predecessor === undefined;
    neighbours.follow(successor, successors);

    // Only its key is needed: this peer holds the keys after it from now on.
    if (isNew) this.#takePredecessor(predecessor, false);
    this.#effects.moved();
    if (isNew) {
      const message = { kind: 'newSuccessor', self: this.#self, former: successor, successors: neighbours.successors };
      this.#effects.send(predecessor.address, message as RingMessage);
    }
  }

  #newSuccessor({ self: nearer, former, successors }: RingMessageOf<'newSuccessor'>): void {
    const { successor, isAlone } = this.neighbours;
    const isReplaced = successor?.id === former.id || successor === undefined || isAlone;
    if (isReplaced || isBetween(this.#self.id, nearer.id, successor.id)) this.#follow(nearer, successors);
  }

  /** Follows a peer that was heard, if it is nearer than the present successor, which is told. */
  #follow(nearer: Contact, behind: readonly Contact[]): void {
    const { neighbours } = this;
    const { successor, predecessor, isAlone } = neighbours;
    // A peer without a position gets it only from the holder, so that no other peer holds the same keys (RING-4).
    if (predecessor === undefined) return;
    if (successor?.id === nearer.id) return neighbours.follow(nearer, behind);
    if (successor !== undefined && !isAlone && !isBetween(this.#self.id, nearer.id, successor.id)) return;

    neighbours.follow(nearer, behind);
    if (successor !== undefined && !isAlone) {
      this.#effects.send(successor.address, { kind: 'goodbye', self: this.#self, nearer });
    }

    this.#effects.moved();
  }

  /** The nearer successor of a leaving peer is between the two. This counts if no other peer was heard. */
  #goodbye({ self, nearer }: RingMessageOf<'goodbye'>): void {
    const { neighbours } = this;
    neighbours.branch.delete(self.id);
    this.#successorClaims.forget(self.id);
    if (nearer !== undefined && neighbours.predecessor?.id === self.id)
      this.vouch({ whom: nearer, beside: [], hops: 0 });
  }

  /** A peer of another ring was heard that belongs before this one. */
  offerPredecessor(other: Contact): void {
    const { successor, predecessor } = this.neighbours;
    if (successor === undefined || predecessor === undefined) return;
    if (this.neighbours.isNearer(other)) this.#takePredecessor(other);
    else this.#adopt(other);
  }

  /**
   * A peer of another ring was heard that belongs after this one. A joining peer without a ring asks it for a position.
   */
  offerSuccessor(other: Contact, behind: readonly Contact[]): void {
    if (this.neighbours.predecessor === undefined) this.askForPlace(other);
    else this.#follow(other, behind);
  }

  #hint(nearer: Contact): void {
    const { successor } = this.neighbours;
    if (successor === undefined || !isBetween(this.#self.id, nearer.id, successor.id)) return;
    if (!this.#suspects.has(nearer)) this.#effects.send(nearer.address, { kind: 'adopt', self: this.#self });
  }

  #adopt(other: Contact): void {
    const { neighbours } = this;
    if (other.id === this.#self.id || neighbours.successor === undefined) return;
    this.#hear(other);
    const { self, successors } = neighbours;
    this.#effects.send(other.address, { kind: 'adopted', self, successors });
  }

  #stabilise({ self: other, predecessor: before }: RingMessageOf<'stabilise'>): void {
    const { neighbours } = this;
    if (other.id === this.#self.id || neighbours.successor === undefined) return;

    this.#hear(other);
    this.#successorClaims.note(other, before?.id, this.#effects.nowMs());
    this.#reconcile(other);

    const { self, predecessor, successors } = neighbours;
    this.#effects.send(other.address, { kind: 'neighbours', self, predecessor, successors });
  }

  /** A peer has this one as its successor: it is the predecessor, or on the branch. */
  #hear(other: Contact): void {
    const { neighbours } = this;
    if (neighbours.predecessor?.id === other.id) {
      this.#predecessorSignMs = this.#effects.nowMs();
      this.#isPredecessorHeard = true;
    } else if (neighbours.isAlone) {
      this.#takePredecessor(other);
      this.#follow(other, []);
    } else if (neighbours.isNearer(other) || !this.#isPredecessorThere()) {
      this.#takePredecessor(other);
    } else {
      neighbours.hang(other);
      if (!this.#successorClaims.has(other.id)) this.#successorClaims.note(other, undefined, this.#effects.nowMs());
    }
  }

  /**
   * Two peers on the branch may be unable to communicate. If one holds keys of another one that was heard recently,
   * this peer, which hears both, tells it.
   */
  #reconcile(other: Contact): void {
    const next = this.#successorClaims.contradicting(other, this.#effects.nowMs() - this.#effects.silentMs);
    if (next === undefined) return;
    this.#effects.send(next.address, { kind: 'vouched', whom: other, beside: [], hops: 0 });
  }

  /** Asks a peer between this one and its successor to be the new successor. */
  #learn({ self: from, predecessor, successors }: RingMessageOf<'neighbours'>): void {
    const { neighbours } = this;
    if (neighbours.successor?.id !== from.id) return;

    neighbours.follow(from, successors);
    this.#isOnBranch = predecessor?.id !== this.#self.id;
    this.#between = undefined;
    if (predecessor === undefined || !isBetween(this.#self.id, predecessor.id, from.id)) return;

    this.#between = predecessor;
    // A suspicion may be wrong, and a question costs little.
    this.askToFollow(predecessor);
  }

  /**
   * Returns whether this peer holds a key, or which one to ask next; `isLast` if that one should hold it. `way`
   * contains the peers that were already asked.
   */
  next(key: Key, isLast: boolean, way: readonly Address[]): Stop | 'here' | 'onward' | undefined {
    const { neighbours } = this;
    if (neighbours.isAlone || neighbours.holds(key)) return 'here';
    if (neighbours.successor === undefined && !isLast) return undefined;

    const isSuspected = (one: Contact): boolean => this.#suspects.has(one);
    // Peers that passed the question on cannot reach the holder. It would go back and forth between branches of a
    // branch.
    const isVain = ({ address }: Contact): boolean => address === this.#from || way.includes(address);
    const to = isLast
      ? (neighbours.backward(key, (one) => isVain(one) || isSuspected(one)) ?? neighbours.successor)
      : neighbours.holderBehind(key, isSuspected);
    if (to !== undefined) return { to, isLast: true };
    return isLast ? undefined : 'onward';
  }
}
