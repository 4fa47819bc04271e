import { type Infer, type Key, key, record, text } from '../../base/index.ts';

/** A peer on the ring: its unique position and its address. */
export const contact = record({ id: key, address: text });
export type Contact = Infer<typeof contact>;

/**
 * Whether `x` is clockwise between `a` and `b`, both excluded. If `a` and `b` are equal, this is true for every other
 * `x`.
 */
export function isBetween(a: Key, x: Key, b: Key): boolean {
  if (a < b) return a < x && x < b;
  return x !== a && x !== b && (x > a || x < b);
}

/** Whether `x` is in (a, b], the keys of the peer at `b` whose predecessor is at `a`. */
export function isWithin(a: Key, x: Key, b: Key): boolean {
  return x === b || isBetween(a, x, b);
}

/** The first contact at or after `x`, clockwise; undefined if there is none. */
export function firstFrom(contacts: Iterable<Contact>, x: Key): Contact | undefined {
  let best: Contact | undefined;
  for (const one of contacts) {
    if (best === undefined || (one.id === x && best.id !== x) || isBetween(x, one.id, best.id)) best = one;
    if (best.id === x) return best;
  }
  return best;
}
