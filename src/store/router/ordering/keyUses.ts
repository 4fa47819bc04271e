import { type Key, StringHashMap } from '../../../foundation/base/index.ts';
import { type Footprint, footprintOf } from '../../command/index.ts';
import type { Destination, Pending } from '../pending.ts';

/** The calls in flight that touch a key: all of them read it or all write it, and all have the same destination. */
interface KeyUse {
  readonly isRead: boolean;
  readonly destination: Destination;
  count: number;
}

/** The keys that the calls in flight of one order touch, for calls that are ordered by key only. */
export class KeyUses {
  readonly #uses = new StringHashMap<KeyUse>();
  /** The number of calls that touch more than named keys. */
  #broad = 0;

  constructor(open: readonly Pending[]) {
    for (const pending of open) this.add(pending);
  }

  /** Whether each key of the call is unused, or used by calls whose order with it one cell keeps. */
  admits(pending: Pending, destination: Destination): boolean {
    const keys = keysOf(pending);
    if (this.#broad > 0 || keys === undefined) return false;

    return keys.every((key) => {
      const use = this.#uses.get(key);
      return use === undefined || isAlike(use, pending.isRead, destination);
    });
  }

  add(pending: Pending): void {
    const { isRead, destination } = pending;
    const keys = keysOf(pending);
    if (keys === undefined) this.#broad++;
    for (const key of keys ?? []) {
      const use = this.#uses.get(key);
      if (use === undefined) this.#uses.set(key, { isRead, destination, count: 1 });
      else use.count++;
    }
  }

  remove(pending: Pending): void {
    const keys = keysOf(pending);
    if (keys === undefined) this.#broad--;
    for (const key of keys ?? []) {
      const use = this.#uses.get(key);
      if (use !== undefined && --use.count === 0) this.#uses.delete(key);
    }
  }
}

/** A cell keeps the order among the reads that are sent to it, and among the writes (`callOrders.ts`). */
export function isAlike(open: Omit<KeyUse, 'count'>, isRead: boolean, destination: Destination): boolean {
  return open.destination === destination && open.isRead === isRead && destination !== 'many cells';
}

/** The keys that a call names, computed once; undefined if it touches others too. */
export function keysOf(pending: Pending): readonly Key[] | undefined {
  pending.keys ??= namedIn(footprintOf(pending.call.command));
  return pending.keys === 'more' ? undefined : pending.keys;
}

function namedIn({ reads, writes, ranges, clears }: Footprint): readonly Key[] | 'more' {
  if (clears || ranges.length > 0 || reads.length + writes.length === 0) return 'more';
  if (reads.length === 0) return writes;
  return writes.length === 0 ? reads : [...reads, ...writes];
}
