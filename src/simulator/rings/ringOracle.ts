import { type Contact, isBetween, lastHopsMax, successorsMax } from '../../foundation/overlay/ring/index.ts';
import { goodbyeHeardMsMax, solidMsMax, strandedMsMax } from '../limits.ts';
import type { RingPeers, RunningPeer } from './ringPeers.ts';

/** The neighbours of a peer when it was last checked. */
interface Observation {
  readonly predecessor: string | undefined;
  readonly successor: string | undefined;
}

/** A peer that said goodbye, and the time until which its neighbours may not have noticed it. */
interface Departure {
  readonly one: RunningPeer;
  readonly beside: readonly RunningPeer[];
  readonly untilMs: number;
}

/**
 * Checks the rings after every event. What is certainly wrong is reported at once. What may be wrong for a while,
 * because no protocol can avoid it, is measured and must be right in the end.
 */
export class RingOracle {
  readonly violations: string[] = [];
  readonly #subject: RingPeers;
  readonly #isClean: () => boolean;
  readonly #isGrowing: () => boolean;
  readonly #observations = new Map<RunningPeer, Observation>();
  /** Since when a peer has called itself solid although a neighbour does not know it or does not run. */
  readonly #looseSinceMs = new Map<RunningPeer, number>();
  /** Since when a peer has had no living successor although it could reach others. */
  readonly #strandedSinceMs = new Map<RunningPeer, number>();
  /** The peers that said goodbye, and their neighbours. */
  readonly #departures: Departure[] = [];
  #overlapsSinceMs: number | undefined;
  /** How long some key had two holders. */
  overlapMs = 0;
  hasBranches = false;

  /**
   * `isClean` tells whether nothing but joins, leaves and crashes has happened so far, in one ring in which all peers
   * can communicate. `isGrowing` tells whether nothing but joins has happened in one ring, with any links, and no
   * joiner has moved on from a position that it may have been given.
   */
  constructor(subject: RingPeers, isClean: () => boolean, isGrowing: () => boolean) {
    this.#subject = subject;
    this.#isClean = isClean;
    this.#isGrowing = isGrowing;
    subject.ears.departed = (one, beside) => this.#see(one, beside);

    subject.ears.lookedUp = ({ name }, hops) => {
      if (hops > lastHopsMax) this.#violate(`RING-24: ${name} received a lookup with ${hops} hops on branches`);
    };
  }

  /** Checks what changed with the last event. Returns true if there is a violation. */
  observe(): boolean {
    const { changed } = this.#subject;
    if (changed.size === 0) return this.violations.length > 0;

    this.#checkDepartures();
    let isMoved = false;
    for (const one of changed) isMoved = this.#observePeer(one) || isMoved;
    changed.clear();
    if (isMoved) this.#observeAll();
    return this.violations.length > 0;
  }

  #observePeer(one: RunningPeer): boolean {
    const { host, view } = one;
    if (!this.#subject.isLiving(one)) {
      this.#strandedSinceMs.delete(one);
      this.#looseSinceMs.delete(one);
      return this.#observations.delete(one);
    }

    const { self, successor, predecessor, successors } = view;
    if (successor !== undefined && successor.id !== self.id && !one.heard.has(successor.id)) {
      this.#violate(`RING-2: ${host.name} took ${successor.address} for its successor without having heard it`);
    }

    let before = self.id;
    for (const { id, address } of successors) {
      if (!isBetween(before, id, self.id)) this.#violate(`RING-9: ${host.name} lists ${address} out of order`);
      before = id;
    }

    this.#checkStranded(one);
    this.#checkSolid(one);
    this.#checkAdmitted(one);

    const known = this.#observations.get(one);
    const observation = { predecessor: predecessor?.id, successor: successor?.id };
    this.#observations.set(one, observation);
    return known?.predecessor !== observation.predecessor || known?.successor !== observation.successor;
  }

  /** A joiner gets neighbours only from the holder of its position. The first peer of a ring is its own neighbour. */
  #checkAdmitted({ host, self, view, wasAdmitted }: RunningPeer): void {
    const hasOthers = [view.predecessor, view.successor].some((one) => one !== undefined && one.id !== self.id);
    if (!hasOthers || this.#subject.isFirst(self.id) || wasAdmitted()) return;
    this.#violate(`RING-4: ${host.name} has neighbours, but no holder gave it its position`);
  }

  /**
   * A peer may call itself solid only while both neighbours run and know it, or until it can have noticed that one does
   * not. This is not checked if a neighbour cannot hear it: what the peer hears from that one tells it nothing.
   */
  #checkSolid(one: RunningPeer): void {
    const { host, view, self } = one;
    const { nowMs } = this.#subject.universe;
    const isKnown =
      this.#subject.at(view.successor)?.view.predecessor?.id === self.id &&
      this.#subject.at(view.predecessor)?.view.successor?.id === self.id;
    const neighbours = [view.successor, view.predecessor].map((one) => this.#subject.at(one));
    const isDeaf = neighbours.some((other) => other !== undefined && !this.#subject.canTalk(host, other.host));

    if (view.phase !== 'solid' || host.isStalled || isKnown || isDeaf) {
      this.#looseSinceMs.delete(one);
      return;
    }

    const sinceMs = this.#looseSinceMs.get(one) ?? nowMs;
    this.#looseSinceMs.set(one, sinceMs);
    if (nowMs - sinceMs < solidMsMax) return;
    this.#violate(`RING-10: ${host.name} is solid, but not both of its neighbours know it`);
  }

  /** OneLiveSuccessor (Zave): a peer with a position knows a living peer after it, unless it can reach none. */
  #checkStranded(one: RunningPeer): void {
    const { view, host } = one;
    const { universe } = this.#subject;
    const isAlive = (contact: Contact): boolean => this.#subject.at(contact) !== undefined;
    const isWell =
      view.predecessor === undefined || view.successor?.id === view.self.id || view.successors.some(isAlive);

    if (isWell) {
      this.#strandedSinceMs.delete(one);
      return;
    }

    const canReach = (other: RunningPeer): boolean =>
      other !== one && other.view.successor !== undefined && this.#subject.canTalk(host, other.host);
    if (host.isStalled || !this.#subject.residents.some(canReach)) {
      this.#strandedSinceMs.delete(one);
      return;
    }

    const sinceMs = this.#strandedSinceMs.get(one) ?? universe.nowMs;
    this.#strandedSinceMs.set(one, sinceMs);
    if (universe.nowMs - sinceMs < strandedMsMax) return;
    this.#violate(`OneLiveSuccessor: ${host.name} has had no living successor for ${strandedMsMax / 1_000} s`);
  }

  /** A peer said goodbye a moment ago. It must not hold keys any more. */
  #see(one: RunningPeer, beside: readonly RunningPeer[]): void {
    if (one.view.predecessor !== undefined) this.#violate(`RING-12: ${one.self.address} left, but still holds keys`);
    this.#departures.push({ one, beside, untilMs: this.#subject.universe.nowMs + goodbyeHeardMsMax });
  }

  /** If nothing but peers failed, the neighbours of a peer that said goodbye know that it has gone. */
  #checkDepartures(): void {
    const { nowMs } = this.#subject.universe;
    for (let next = this.#departures[0]; next !== undefined && next.untilMs < nowMs; next = this.#departures[0]) {
      this.#departures.shift();
      const { one, beside } = next;
      const misses = ({ view }: RunningPeer): boolean =>
        [view.predecessor?.id, view.successor?.id].includes(one.self.id);
      for (const other of beside) {
        if (!this.#isClean() || !this.#subject.isLiving(other) || !misses(other)) continue;
        this.#violate(`RING-12: ${one.self.address} said goodbye, but ${other.self.address} still counts on it`);
      }
    }
  }

  #observeAll(): void {
    const { universe } = this.#subject;
    const placed = this.#placed();
    const pairs = overlaps(placed);
    if (this.#overlapsSinceMs !== undefined) this.overlapMs += universe.nowMs - this.#overlapsSinceMs;
    this.#overlapsSinceMs = pairs.length > 0 ? universe.nowMs : undefined;

    const isClean = this.#isClean();
    for (const [one, other] of isClean || this.#isGrowing() ? pairs : []) {
      this.#violate(`RING-4: ${one.host.name} and ${other.host.name} hold the same keys, though only peers failed`);
    }

    if (isClean && placed.length > 0 && principals(placed) === 0)
      this.#violate('SufficientPrincipals: every peer is skipped by another one');
  }

  /** The peers that have a position, in its order. */
  #placed(): readonly RunningPeer[] {
    const placed = this.#subject.residents.filter(({ view }) => view.predecessor !== undefined);
    return placed.sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  }

  /** Conditions that must hold once nothing fails, but do not hold yet. */
  missing(): string[] {
    const placed = this.#placed();
    const outside = this.#subject.residents.filter((one) => !placed.includes(one));
    return [
      ...outside.map(({ host }) => `${host.name} has no position`),
      ...overlaps(placed).map(([one, other]) => `${one.host.name} and ${other.host.name} hold the same keys`),
      ...placed.flatMap((one, i) => this.#missingOf(one, placed[(i + 1) % placed.length]!, placed)),
    ];
  }

  #missingOf(one: RunningPeer, next: RunningPeer, placed: readonly RunningPeer[]): string[] {
    const found: string[] = [];
    const { view, host, self } = one;
    const before = next.view.predecessor!;
    if (placed.length > 1 && isBetween(self.id, before.id, next.self.id)) {
      found.push(`the keys that ${before.address} held before ${next.host.name} have no holder`);
    }

    if (placed.length > 1 && !this.#subject.hasGaps && view.phase !== 'solid')
      found.push(`${host.name} is ${view.phase}`);
    if (view.strangers > 0) found.push(`${host.name} still looks for ${view.strangers} peers of another ring`);
    if (placed.length === 1) return found;

    if (view.successor?.id !== next.self.id) {
      if (this.#subject.canTalk(host, next.host)) {
        found.push(`${host.name} takes ${view.successor?.address} for its successor, not ${next.host.name}`);
      }
      this.hasBranches = true;
    } else if (!this.#subject.hasGaps && view.successors.length < Math.min(successorsMax, placed.length - 1)) {
      found.push(`${host.name} knows only ${view.successors.length} peers after it`);
    }

    return found;
  }

  #violate(text: string): void {
    this.violations.push(`at ${this.#subject.universe.nowMs.toFixed(1)} ${text}`);
  }
}

/** Neighbours of which the second one holds keys up to the position of the first, or beyond. */
function overlaps(placed: readonly RunningPeer[]): (readonly [RunningPeer, RunningPeer])[] {
  const found: (readonly [RunningPeer, RunningPeer])[] = [];
  for (const [i, one] of placed.entries()) {
    const next = placed[(i + 1) % placed.length]!;
    if (next !== one && isBetween(next.view.predecessor!.id, one.self.id, next.self.id)) found.push([one, next]);
  }
  return found;
}

/** Number of peers that are skipped in no successor list. A ring is made of these in Zave's proof. */
function principals(placed: readonly RunningPeer[]): number {
  const skipped = new Set<RunningPeer>();
  for (const { view } of placed) {
    let before = view.self.id;
    for (const { id } of view.successors) {
      for (const one of placed) if (isBetween(before, one.self.id, id)) skipped.add(one);
      before = id;
    }
  }
  return placed.length - skipped.size;
}
