import type { Key } from '../../base/index.ts';
import { type Contact, isBetween, type Surroundings } from '../ring/index.ts';
import { arc, common, type KeySet, noKeys, without } from './keySet.ts';

/**
 * Keys whose holders must get a message, and the part of the ring in which to look for them: from a peer up to `limit`.
 * Without a limit it is the peer itself, and the positions right before it that others skip.
 */
export interface DelegatedRange {
  readonly keys: KeySet;
  readonly limit: Key | undefined;
  /** Whether the peer at the limit gets the message from another peer. */
  readonly isLimitTold: boolean;
}

/** The part of a message's keys that one peer has to cover. */
export interface Delegation extends DelegatedRange {
  readonly to: Contact;
}

/** The keys that a peer holds. */
export function heldBy({ place: { self, predecessor } }: Surroundings): KeySet {
  return predecessor === undefined ? noKeys : arc(predecessor.id, self.id);
}

/**
 * Divides the range ahead of a peer among the peers that it knows, the farthest first, like the broadcast and the bulk
 * operation of DKS (Ghodsi 2006). Each gets the part up to the next farther one, so that no peer gets the message twice
 * (GROUP-2). Each also gets the keys right before its own position, because it may hold them. Then the next nearer peer
 * is told that the peer at its limit has the message.
 */
export function delegationsOf(surroundings: Surroundings, delegatedRange: DelegatedRange): readonly Delegation[] {
  const back = errandsBack(surroundings, delegatedRange);
  return delegatedRange.limit === undefined
    ? back
    : [...errandsAhead(surroundings, delegatedRange, delegatedRange.limit), ...back];
}

function errandsAhead(surroundings: Surroundings, delegatedRange: DelegatedRange, end: Key): readonly Delegation[] {
  const { self } = surroundings.place;
  const known = between(surroundings, end);
  const ahead = without(common(delegatedRange.keys, arc(self.id, end)), heldBy(surroundings));
  const delegations: Delegation[] = [];
  let { isLimitTold } = delegatedRange;
  let limit = end;

  for (let i = known.length - 1; i >= 0; i--) {
    const to = known[i]!;
    const before = known[i - 1] ?? self;
    const beyond = common(ahead, arc(to.id, limit));
    const needsAnswer = isLimitTold ? without(beyond, [keyOnly(limit)]).length > 0 : beyond.length > 0;
    const isHolder = common(ahead, [keyOnly(to.id)]).length > 0;
    const isAcknowledged = needsAnswer || isHolder;
    if (isAcknowledged) delegations.push({ to, keys: common(ahead, arc(before.id, limit)), limit, isLimitTold });
    limit = to.id;
    isLimitTold = isAcknowledged;
  }

  return isLimitTold ? delegations : [...delegations, ...lastErrand(surroundings, common(ahead, arc(self.id, limit)))];
}

/** The keys right after this peer belong to its successor, which has not got the message yet. */
function lastErrand({ place: { self, successor } }: Surroundings, keys: KeySet): readonly Delegation[] {
  if (keys.length === 0 || successor === undefined || successor.id === self.id) return [];
  return [toItselfAlone(successor, keys)];
}

/**
 * The peers on a branch of this peer have it as successor, so they skip the peers in between. This peer tells each of
 * those about the keys right before its position. If this peer was the last one asked, it also tells its predecessor.
 */
function errandsBack(surroundings: Surroundings, { keys, limit }: DelegatedRange): readonly Delegation[] {
  const { place, branch } = surroundings;
  const { self, predecessor } = place;
  if (predecessor === undefined || (branch.length === 0 && limit !== undefined)) return [];

  const hanging = [...branch, predecessor].sort((a, b) => (isBetween(self.id, a.id, b.id) ? -1 : 1));
  const before = limit === undefined || limit === self.id ? keys : common(keys, arc(limit, self.id));
  const behind = without(before, heldBy(surroundings));
  return hanging.flatMap((to, i) => {
    const former = i > 0 ? hanging[i - 1] : limit === undefined ? self : to;
    const held = former === to ? noKeys : common(behind, arc(former!.id, to.id));
    return held.length === 0 ? [] : [toItselfAlone(to, held)];
  });
}

/** A delegation to a single peer: everything beyond it is already covered. */
function toItselfAlone(to: Contact, keys: KeySet): Delegation {
  return { to, keys, limit: undefined, isLimitTold: true };
}

/** The peers that a peer knows between itself and a limit, the nearest first. */
function between({ place: { self }, successors, pointers }: Surroundings, limit: Key): readonly Contact[] {
  const known = new Map<Key, Contact>();
  for (const one of [...successors, ...pointers]) if (isBetween(self.id, one.id, limit)) known.set(one.id, one);
  return [...known.values()].sort((a, b) => (isBetween(self.id, a.id, b.id) ? -1 : 1));
}

function keyOnly(key: Key) {
  return { from: key, to: `${key}\0` };
}
