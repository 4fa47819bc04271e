import { type Key, reservedFrom } from '../../base/index.ts';
import { decisionsMax } from '../limits.ts';

/** The key of a record of the system. */
function keyOf(name: string): Key {
  return reservedFrom.slice(0, -1) + name;
}

/** The policy: `{ version, text, values, atMs, by }`. */
export const policyKey = keyOf('policy');
/** The loops that an operator holds: a list of their names. */
export const holdsKey = keyOf('holds');
/** The version of the program that began the system. Missing if that one did not know the loops. */
export const originKey = keyOf('origin');
/** Who has the duties that exist once, and since which term. Each action of a duty checks that the record is the same. */
export const dutyKey = keyOf('duty');
/** What the duties have set for all peers. */
export const orderKey = keyOf('orders');
/** What the loops must not do with certain key ranges for a while: a list of restrictions. */
export const restrictionsKey = keyOf('restrictions');
/** The number of the last decision. */
export const decisionCountKey = keyOf('decisions');

const decisionPrefix = keyOf('decision/');
const digits = 12;

/** Decisions are sorted by their numbers. */
export function decisionKey(number: number): Key {
  return decisionPrefix + String(number).padStart(digits, '0');
}

/** The decision that is removed when this one is written. */
export function outdatedKey(number: number): Key {
  return decisionKey(Math.max(0, number - decisionsMax));
}
