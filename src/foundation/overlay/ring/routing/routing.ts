import type { Key } from '../../../base/index.ts';
import type { Ref } from '../../../component/index.ts';
import type { Address, Timeout } from '../../../world/index.ts';
import { type Contact, isBetween } from '../contact.ts';
import {
  answerMs,
  fullViewPeersMax,
  fullViewPeersSlack,
  hopsMax,
  lastHopsMax,
  lookupMs,
  namedMax,
  pointersFirstMs,
} from '../limits.ts';
import type { RingMessage, RingMessageOf } from '../messages.ts';
import type { RelaxedRing } from '../relaxedRing.ts';
import type { Place } from '../ringView.ts';
import type { Suspects } from '../suspects.ts';
import { type Arity, FingerTable } from './fingerTable.ts';
import { FullView } from './fullView.ts';
import { LookupPaths, type NextHops } from './lookupPaths.ts';
import { type Found, Lookups } from './lookups.ts';

/** The interface of routing to its peer. */
export interface RoutingEffects {
  readonly send: (to: Address, message: RingMessage) => void;
  readonly after: (delayMs: number, run: () => void) => Timeout;
  /** Random, in [0, 1). */
  readonly fraction: () => number;
  readonly nowMs: () => number;
}

/**
 * How a key is searched. `recursive`: each peer passes the question on, and the holder answers. `iterative`: this peer
 * asks one peer after the other. `disjoint`: the same on two paths at once that share no peer, in case a peer drops
 * questions or lies.
 */
export type Manner = 'recursive' | 'iterative' | 'disjoint';

type Handlers = { readonly [K in WayKind]: (message: RingMessageOf<K>, from: Address) => void };
type WayKind = 'lookup' | 'found' | 'badPointer' | 'askWay' | 'way' | 'askPointer' | 'pointer';

const nobody: NextHops = { holder: undefined, nearest: [] };

/** A new lookup that no peer has passed on yet. */
export function lookupOf(origin: Contact, key: Key, token: number, isBack: boolean): RingMessageOf<'lookup'> {
  return { kind: 'lookup', key, origin, token, hops: 0, way: [], isBack, before: origin.id, isLast: 0 };
}

/**
 * Finds the holders of keys: over the neighbours of a peer, which are reliable, and over its pointers, which are short
 * cuts.
 */
export class Routing {
  readonly #ring: RelaxedRing;
  readonly #suspects: Suspects;
  readonly #effects: RoutingEffects;
  readonly #fingerTable: FingerTable;
  readonly #lookups: Lookups;
  readonly #lookupPaths: LookupPaths;
  readonly #fullView: FullView;
  /** Whether the estimated number of peers is so small that every peer knows all others. */
  #isSmall = false;
  /** Ends when the pointer that was asked does not answer. */
  #pointerPatience: Timeout | undefined;
  readonly #handlers: Handlers = {
    lookup: (message, from) => this.#pass(message, from),
    found: (message) => this.#found(message),
    badPointer: (message) => this.#correct(message),
    askWay: (message, from) => this.#sayWay(message, from),
    way: (message) => this.#lookupPaths.heard(message),
    askPointer: ({ doublings, index }, from) =>
      this.#effects.send(from, {
        kind: 'pointer',
        index,
        to: this.#pointerOf(doublings),
        before: this.#ring.neighbours.predecessor?.id,
      }),
    pointer: (message, from) => this.#learnPointer(message, from),
  };

  constructor(ring: RelaxedRing, suspects: Suspects, arity: Arity, effects: RoutingEffects) {
    this.#ring = ring;
    this.#suspects = suspects;
    this.#effects = effects;
    this.#fingerTable = new FingerTable(this.#self, arity);
    this.#lookups = new Lookups(
      (key, token, isBack) => this.#route(lookupOf(this.#self, key, token, isBack)),
      (token) => effects.after(lookupMs, () => this.#lookups.retry(token)),
    );

    const ask = ({ address }: Contact, key: Key, token: number, isLast: boolean): void =>
      effects.send(address, { kind: 'askWay', key, token, isLast });
    this.#fullView = new FullView(this.#self, effects);
    this.#lookupPaths = new LookupPaths({ self: this.#self, ask, after: effects.after });
  }

  get #self(): Contact {
    return this.#ring.neighbours.self;
  }

  /** The known peers except for the neighbours, among them those 2, 4, 8 ... positions away, the nearest first. */
  get known(): readonly Contact[] {
    const { fullViewTable, isReady } = this.#fullView;
    if (!isReady) return this.#fingerTable.known;
    const found: Contact[] = [];
    for (let places = 2; places < fullViewTable.size; places *= 2) found.push(fullViewTable.behind(places));
    return found;
  }

  /**
   * Sets the estimated number of peers. If there are few, they all know each other, otherwise they use pointers. The
   * old method stays in use until the new one is ready, so that no lookup fails in between.
   */
  setPeersEstimated(peers: number): void {
    const isSmall = peers > 0 && peers <= fullViewPeersMax + (this.#isSmall ? fullViewPeersSlack : 0);
    if (isSmall === this.#isSmall) return;

    this.#isSmall = isSmall;
    if (isSmall) return this.#fullView.switchOn();

    this.refresh();
    this.#effects.after(pointersFirstMs, () => {
      if (!this.#isSmall) this.#fullView.switchOff();
    });
  }

  /** The neighbours of this peer have changed. */
  moved(place: Place): void {
    this.#fullView.moved(place);
  }

  /** Applies from the next refresh on. */
  setArity(arity: Arity): void {
    this.#fingerTable.setArity(arity);
  }

  find(key: Key, manner: Manner, reply: Ref<Found>): void {
    if (manner === 'recursive') return this.#lookups.begin(key, reply);
    const nextHops = this.#advise(key, false);
    if (nextHops === 'here') return reply.tell({ kind: 'found', owner: this.#self, hops: 0 });
    this.#lookupPaths.begin(key, nextHops, manner === 'disjoint' ? 2 : 1, reply);
  }

  /** Refreshes all pointers, one after the other. */
  refresh(): void {
    if (!this.#isSmall || !this.#fullView.isReady) this.#askPointer(0);
  }

  /**
   * There is another peer between this one and the one at this address, so what that one claimed to hold is outdated.
   */
  doubt(address: Address): void {
    this.#fingerTable.doubt(address);
  }

  /** A peer is gone. */
  forget(gone: Contact): void {
    this.#fingerTable.forget(gone);
    this.#fullView.forget(gone);
  }

  /** Handles a message about routing. Returns false for all others. */
  receive(message: RingMessage, from: Address): boolean {
    const handle = this.#handlers[message.kind as WayKind] as ((one: RingMessage, from: Address) => void) | undefined;
    handle?.(message, from);
    return handle !== undefined || this.#fullView.receive(message, from);
  }

  #pass(lookup: RingMessageOf<'lookup'>, from: Address): void {
    const { key, before, isLast } = lookup;
    const { self } = this.#ring.neighbours;
    // Every hop must come nearer to the key. If it does not, the sender took this peer for another one (RING-20).
    if (isLast === 0 && !isBetween(before, self.id, key) && self.id !== key) {
      const { origin, token, hops, way, isBack } = lookup;
      return this.#effects.send(from, { kind: 'badPointer', key, origin, token, hops, way, isBack, self });
    }

    if (isLast > 0 && lookup.token !== 0) this.#sayWhoIsNearer(before, key, from);
    this.#route(lookup);
  }

  /** Correction on use: tells a peer that took this one for the holder about a nearer peer that it does not know. */
  #sayWhoIsNearer(before: Key, key: Key, from: Address): void {
    const { neighbours } = this.#ring;
    const { self, predecessor } = neighbours;
    if (predecessor === undefined || neighbours.holds(key) || !isBetween(before, predecessor.id, self.id)) return;
    this.#effects.send(from, { kind: 'hint', nearer: predecessor });
  }

  #route(lookup: RingMessageOf<'lookup'>): void {
    // If no peer holds the key, the question would go round forever, and be duplicated on the way.
    if (lookup.hops >= hopsMax || lookup.isLast >= lastHopsMax) return;

    // The peers before the first believed holder may still lead to the holder.
    const way = lookup.way.slice(lookup.way.length - lookup.isLast);
    const next = this.#next(lookup.key, lookup.isLast > 0, { way, isTrusting: !lookup.isBack });
    if (next === undefined) return;
    if (next === 'here') return this.#answer(lookup);

    const to = next === 'onward' ? this.#nearestBefore(lookup.key) : next.to;
    const isLast = next !== 'onward' && next.isLast ? lookup.isLast + 1 : 0;
    const wholeWay = [...lookup.way, this.#self.address];
    this.#effects.send(to.address, { ...lookup, hops: lookup.hops + 1, way: wholeWay, before: this.#self.id, isLast });
  }

  /**
   * The holder itself, if it is in the full view or has claimed the key to a pointer. Such a claim may be outdated, so
   * a question that failed once uses neighbours only.
   */
  #next(key: Key, isLast: boolean, { way, isTrusting }: { way: readonly Address[]; isTrusting: boolean }) {
    const next = this.#ring.next(key, isLast, way);
    if (next !== 'onward' || !isTrusting) return next;

    const { isReady, fullViewTable } = this.#fullView;
    const to = isReady ? fullViewTable.holderOf(key) : this.#fingerTable.holderOf(key);
    return to === undefined || to.id === this.#self.id || this.#suspects.has(to)
      ? next
      : ({ to, isLast: true } as const);
  }

  /** Answers directly, or over the peers that passed the question on if the two cannot reach each other (RING-21). */
  #answer({ origin, token, hops, way, isBack }: RingMessageOf<'lookup'>): void {
    const found = { kind: 'found', token, owner: this.#self, hops } as const;
    const last = way.at(-1);
    const isStraight = last === undefined || (!isBack && !this.#suspects.has(origin));
    if (isStraight) this.#effects.send(origin.address, { ...found, way: [] });
    else this.#effects.send(last, { ...found, way: way.slice(0, -1) });
  }

  #found(message: RingMessageOf<'found'>): void {
    const last = message.way.at(-1);
    if (last !== undefined) this.#effects.send(last, { ...message, way: message.way.slice(0, -1) });
    else {
      this.#fullView.heard(message.owner);
      this.#lookups.end(message.token, message.owner, message.hops);
    }
  }

  /** A pointer led to the wrong peer. The question takes another way, at worst over the successor. */
  #correct({ self, ...search }: RingMessageOf<'badPointer'>): void {
    this.#fingerTable.correct(self);
    const way = search.way.slice(0, -1);
    this.#route({ ...search, kind: 'lookup', way, before: this.#self.id, isLast: 0 });
  }

  #sayWay({ key, token, isLast }: RingMessageOf<'askWay'>, from: Address): void {
    const nextHops = this.#advise(key, isLast);
    const isHere = nextHops === 'here';
    const { holder, nearest } = isHere ? nobody : nextHops;
    this.#effects.send(from, { kind: 'way', token, holds: isHere, holder, nearest });
  }

  #advise(key: Key, isLast: boolean): NextHops | 'here' {
    const next = this.#next(key, isLast, { way: [], isTrusting: true });
    if (next === 'here') return 'here';
    const holder = next === undefined || next === 'onward' ? undefined : next.to;
    return { holder, nearest: this.#namesBefore(key) };
  }

  /** The known peers nearest before a key. */
  #namesBefore(key: Key): readonly Contact[] {
    const { successors } = this.#ring.neighbours;
    const known = new Map<Key, Contact>();
    for (const one of [...successors, ...this.known]) {
      if (isBetween(this.#self.id, one.id, key) && !this.#suspects.has(one)) known.set(one.id, one);
    }
    return [...known.values()].sort((a, b) => (isBetween(a.id, b.id, key) ? 1 : -1)).slice(0, namedMax);
  }

  /** The known peer farthest on the way to a key, at worst the successor, so that every hop makes progress. */
  #nearestBefore(key: Key): Contact {
    const known = this.#fullView.isReady ? this.#namesBefore(key)[0] : undefined;
    return known ?? this.#fingerTable.before(key, (one) => this.#suspects.has(one)) ?? this.#ring.neighbours.successor!;
  }

  #pointerOf(doublings: number): Contact | undefined {
    const { fullViewTable, isReady } = this.#fullView;
    if (doublings === 0) return this.#ring.neighbours.successor;
    if (isReady) return 2 ** doublings < fullViewTable.size ? fullViewTable.behind(2 ** doublings) : undefined;
    return this.#fingerTable.fingerAt(doublings);
  }

  /** Asks the peer of each pointer for the next one. So every peer in the table was heard; others are skipped. */
  #askPointer(index: number): void {
    this.#pointerPatience?.cancel();
    const { successor } = this.#ring.neighbours;
    const question = successor && this.#fingerTable.question(index, successor);
    if (question === undefined) return;

    this.#effects.send(question.whom.address, { kind: 'askPointer', doublings: question.doublings, index });
    this.#pointerPatience = this.#effects.after(answerMs, () => {
      this.#suspects.add(question.whom);
      this.#fingerTable.skip(index);
      if (index > 0) this.#askPointer(index);
    });
  }

  #learnPointer({ index, to, before }: RingMessageOf<'pointer'>, from: Address): void {
    if (before !== undefined) this.#fingerTable.learnBefore(from, before);
    const { successor } = this.#ring.neighbours;
    this.#pointerPatience?.cancel();
    if (successor !== undefined && this.#fingerTable.learn(index, to, successor)) this.#askPointer(index + 1);
  }
}
