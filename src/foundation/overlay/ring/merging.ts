import type { Key } from '../../base/index.ts';
import type { Address, Timeout } from '../../world/index.ts';
import { type Contact, isBetween } from './contact.ts';
import { KnownPeers } from './knownPeers.ts';
import {
  checkEveryRounds,
  hopsMax,
  mergeEveryMs,
  mergeFanOut,
  returnedFirstMs,
  returnedLastMs,
  strangersMax,
  toldMax,
  toldMs,
} from './limits.ts';
import type { RingMessage, RingMessageOf } from './messages.ts';
import type { RelaxedRing } from './relaxedRing.ts';

/** The interface to the peer that uses it. */
export interface MergingEffects {
  readonly send: (to: Address, message: RingMessage) => void;
  readonly nowMs: () => number;
  readonly after: (delayMs: number, run: () => void) => Timeout;
  /** In [0, 1). */
  readonly fraction: () => number;
  /** Farther peers of the ring, the nearest first. */
  readonly pointers: () => readonly Contact[];
  /** Whether a peer did not answer recently. */
  readonly isSuspected: (one: Contact) => boolean;
  /**
   * A peer of another ring belongs next to this one, and did not come although it was told: perhaps it cannot be
   * reached.
   */
  readonly miss: (stranger: Contact) => void;
}

/** How fast rings merge. */
export interface MergingPace {
  /**
   * Number of lookups that each peer of another ring starts. With 1 few messages are sent, and the time is proportional
   * to the size of the ring; from 2 on the time is logarithmic.
   */
  readonly fanOut: number;
  readonly everyMs: number;
}

type Handlers = { readonly [K in MergeKind]: (message: RingMessageOf<K>, from: Address) => void };
type MergeKind = 'detect' | 'seekSeam' | 'tryMerge' | 'ping';

/**
 * Merges two or more rings into one (Shafaat, Ghodsi and Haridi 2009). A peer that finds one of another ring searches
 * for that peer's position in its own ring, and asks it to do the same. The rings are joined there, and from this merge
 * point on in both directions. A peer only tells another one that it belongs between the sender and one of the sender's
 * neighbours, so every adopted peer was heard directly (RING-2).
 */
export class Merging {
  readonly knownPeers = new KnownPeers();
  readonly #ring: RelaxedRing;
  readonly #effects: MergingEffects;
  readonly #pace: MergingPace;
  /** Peers that may be in another ring. */
  readonly #strangers = new Map<Key, RingMessageOf<'detect'>>();
  /** Until when a message is not repeated. */
  readonly #toldUntilMs = new Map<string, number>();
  /** Peers that were lost and have returned, and when to check next whether they are in the same ring. */
  readonly #returned = new Map<Key, { readonly peer: Contact; readonly dueMs: number; readonly waitMs: number }>();
  #isWorking = false;
  readonly #handlers: Handlers = {
    detect: ({ stranger, fanOut }) => this.detect(stranger, fanOut),
    seekSeam: (message) => this.#seekSeam(message.stranger, message.fanOut, message.hops),
    tryMerge: (message) => this.#tryMerge(message),
    ping: (_, from) =>
      this.#effects.send(from, { kind: 'pong', self: this.#self, beside: this.#ring.neighbours.beside }),
  };

  constructor(ring: RelaxedRing, effects: MergingEffects, pace: Partial<MergingPace> = {}) {
    this.#ring = ring;
    this.#effects = effects;
    this.#pace = { fanOut: pace.fanOut ?? mergeFanOut, everyMs: pace.everyMs ?? mergeEveryMs };
  }

  get #self(): Contact {
    return this.#ring.neighbours.self;
  }

  /** Number of peers of other rings that are still to be searched: 0 after rings have merged. */
  get waiting(): number {
    return this.#strangers.size;
  }

  /** Handles a message about merging. Returns false for all others. */
  receive(message: RingMessage, from: Address): boolean {
    const handle = this.#handlers[message.kind as MergeKind] as ((one: RingMessage, from: Address) => void) | undefined;
    handle?.(message, from);
    return handle !== undefined;
  }

  /**
   * Records the sender of a message. If a lost peer had its address, either that one is back or another has replaced
   * it.
   */
  heed(message: RingMessage, from: Address): void {
    if (message.kind === 'pong' && !this.knownPeers.knows(message.self)) this.detect(message.self);
    if (message.kind === 'leaving') return this.knownPeers.forget(message.self.id);
    if ('self' in message) return this.#hear(message.self);
    const lost = this.knownPeers.lostAt(from);
    if (lost !== undefined) this.#say(lost, { kind: 'ping', self: this.#self }, '');
  }

  /**
   * Searches for this peer's own position in the ring of another one, so that the holder of this position gets to know
   * this peer.
   */
  seekSelf(via: Contact): void {
    this.#effects.send(via.address, { kind: 'seekSeam', stranger: this.#self, fanOut: 1, hops: 0 });
  }

  /** One round: asks a lost peer whether it is back, and sometimes checks that a known peer is in the same ring. */
  round(): void {
    const lost = this.knownPeers.nextLost();
    if (lost !== undefined) this.#effects.send(lost.address, { kind: 'ping', self: this.#self });
    this.#checkReturned();

    const { known } = this.knownPeers;
    if (known.length === 0 || this.#effects.fraction() * checkEveryRounds >= 1) return;

    const any = known[Math.floor(this.#effects.fraction() * known.length)]!;
    this.seekSelf(any);
  }

  /** A peer may be in another ring. */
  detect(stranger: Contact, fanOut = this.#pace.fanOut): void {
    if (stranger.id === this.#self.id || this.#strangers.has(stranger.id)) return;
    if (this.#strangers.size >= strangersMax) return;
    this.#strangers.set(stranger.id, { kind: 'detect', stranger, fanOut });
    if (!this.#isWorking) this.#work();
  }

  /** The first peer is searched at once. Those that are found meanwhile wait, and are searched together. */
  #work(): void {
    const waiting = [...this.#strangers.values()];
    this.#strangers.clear();
    this.#isWorking = waiting.length > 0;
    for (const { stranger, fanOut } of waiting) {
      this.#seekSeam(stranger, fanOut, 0);
      this.#say(stranger, { kind: 'seekSeam', stranger: this.#self, fanOut, hops: 0 }, this.#self.id);
    }

    if (this.#isWorking) this.#effects.after(this.#pace.everyMs, () => this.#work());
  }

  #hear(one: Contact): void {
    if (this.knownPeers.knows(one)) return;
    this.knownPeers.settle(one);
    if (!this.knownPeers.heard(one)) return;
    this.detect(one);
    this.#returned.set(one.id, { peer: one, dueMs: this.#effects.nowMs() + returnedFirstMs, waitMs: returnedFirstMs });
    if (this.#returned.size > strangersMax) this.#returned.delete(this.#returned.keys().next().value!);
  }

  /**
   * Checks returned peers several times: they may still be in another ring, because links can fail during a merge too.
   */
  #checkReturned(): void {
    const nowMs = this.#effects.nowMs();
    for (const [id, { peer, dueMs, waitMs }] of this.#returned) {
      if (nowMs < dueMs) continue;
      this.seekSelf(peer);
      if (waitMs > returnedLastMs) this.#returned.delete(id);
      else this.#returned.set(id, { peer, dueMs: nowMs + waitMs * 2, waitMs: waitMs * 2 });
    }
  }

  /**
   * Searches for the position of a peer of another ring. A peer next to this position tells it so; others pass the
   * question on.
   */
  #seekSeam(stranger: Contact, fanOut: number, hops: number, isAtSeam = false): void {
    const { self, predecessor, successor, successors } = this.#ring.neighbours;
    if (successor === undefined || predecessor === undefined || hops > hopsMax) return;
    if (stranger.id === self.id || stranger.id === successor.id || stranger.id === predecessor.id) return;

    if (fanOut > 1) this.#spread(stranger, fanOut - 1);
    if (fanOut > 1 && isAtSeam) this.#spread(stranger, fanOut - 1);
    if (isBetween(self.id, stranger.id, successor.id)) {
      this.#propose(stranger, { kind: 'tryMerge', self, predecessor: self, successor, successors: [] });
    } else if (isBetween(predecessor.id, stranger.id, self.id)) {
      this.#propose(stranger, { kind: 'tryMerge', self, predecessor, successor: self, successors });
    } else {
      const next = this.#nearestBefore(stranger.id);
      const message = { kind: 'seekSeam', stranger, fanOut: Math.max(1, fanOut - 1), hops: hops + 1 } as const;
      this.#say(next, message, stranger.id);
    }
  }

  /** Has another peer search too, from its own position. */
  #spread(stranger: Contact, fanOut: number): void {
    const others = [...this.#ring.neighbours.successors, ...this.#effects.pointers()];
    const other = others[Math.floor(this.#effects.fraction() * others.length)];
    if (other !== undefined) this.#effects.send(other.address, { kind: 'detect', stranger, fanOut });
  }

  #propose(stranger: Contact, message: RingMessageOf<'tryMerge'>): void {
    const isNews = this.#say(stranger, message, message.predecessor.id + message.successor.id);
    if (isNews) this.#effects.after(toldMs, () => this.#effects.miss(stranger));
  }

  /**
   * Searches for both neighbours that the sender names while the pointers are still unchanged. After one of them is
   * adopted, the search for it would end here, and the merge point would never move on.
   */
  #tryMerge({ self: teller, predecessor, successor, successors }: RingMessageOf<'tryMerge'>): void {
    this.#seekSeam(successor, this.#pace.fanOut, 0, true);
    this.#seekSeam(predecessor, this.#pace.fanOut, 0, true);
    if (teller.id === successor.id) this.#ring.offerSuccessor(teller, successors);
    if (teller.id === predecessor.id) this.#ring.offerPredecessor(teller);
  }

  #nearestBefore(key: Key): Contact {
    const { self, successors, successor } = this.#ring.neighbours;
    // A peer that cannot be reached from here would lose the question, each time that it is asked.
    const isOnTheWay = (one: Contact): boolean => isBetween(self.id, one.id, key) && !this.#effects.isSuspected(one);
    const farther = this.#effects.pointers().findLast(isOnTheWay);
    return farther ?? successors.findLast(isOnTheWay) ?? successor!;
  }

  /** Sends a message, unless the same one was sent to this peer a moment ago. Returns whether it was sent. */
  #say(to: Contact, message: RingMessage, about: string): boolean {
    const nowMs = this.#effects.nowMs();
    for (const [one, untilMs] of this.#toldUntilMs) {
      if (nowMs < untilMs && this.#toldUntilMs.size < toldMax) break;
      this.#toldUntilMs.delete(one);
    }

    const what = `${message.kind} ${to.id} ${about}`;
    if (this.#toldUntilMs.has(what)) return false;

    this.#toldUntilMs.set(what, nowMs + toldMs);
    this.#effects.send(to.address, message);
    return true;
  }
}
