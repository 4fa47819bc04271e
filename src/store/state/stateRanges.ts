import { type Key, prefixRange } from '../../foundation/base/index.ts';
import { elementPrefix, spelledRange } from '../command/index.ts';
import type { StateRanges } from './cellState.ts';
import { itemPrefix } from './storage/slotLayout.ts';
import { rowRange } from './storage/table.ts';

/** Items: one row for each key. All cells share the prefix, because their ranges do not overlap. */
/** The expiry index: eight bytes of time, highest byte first, then the key. */
export function expiryPrefix(cell: string): Key {
  return `e${cell}\0`;
}

/** Sessions: one row for each. */
export function sessionPrefix(cell: string): Key {
  return `s${cell}\0`;
}

/** The checkpoint position of the cell. The rows of the following kinds begin with the same prefix. */
export function metaPrefix(cell: string): Key {
  return `t${cell}\0`;
}

/** Transactions over several cells: one row for each that this cell knows. */
export function transactionPrefix(cell: string): Key {
  return `${metaPrefix(cell)}x`;
}

/** Reserved keys: one row for each. */
export function reservationPrefix(cell: string): Key {
  return `${metaPrefix(cell)}r`;
}

/** Keys that blocked clients wait for: one row for each. */
export function waiterPrefix(cell: string): Key {
  return `${metaPrefix(cell)}w`;
}

/** Keys whose elements are stored under another key: one row for each, with that key. */
export function homePrefix(cell: string): Key {
  return `${metaPrefix(cell)}h`;
}

/** The fences of stores: one row for all. */
export function storeFencesKey(cell: string): Key {
  return `${metaPrefix(cell)}f`;
}

/** The rows of a cell's state, for snapshots. */
export const stateRanges: StateRanges = (cell, range) => [
  rowRange(itemPrefix, range),
  rowRange(elementPrefix, spelledRange(range)),
  ...[expiryPrefix(cell), sessionPrefix(cell), metaPrefix(cell)].map(prefixRange),
];
