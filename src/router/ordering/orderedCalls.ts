import { IntMap, type Key, must, StringHashMap } from '../../base/index.ts';
import { type Footprint, footprintOf } from '../../command/index.ts';
import type { Destination, Pending } from '../pending.ts';

/** The calls in flight that touch a key: all of them read it or all write it, and all have the same destination. */
interface KeyUse {
  readonly isRead: boolean;
  readonly destination: Destination;
  count: number;
}

/**
 * The calls of one order: those in flight, and those that wait for them. Calls that touch different keys are
 * independent, as if they came over separate connections. Calls that touch the same key may be in flight together only
 * if its cell keeps their order: if all read or all write, and all are sent to one cell, as far as is known (TX-8).
 */
class OrderedCalls {
  waiting: Pending[] = [];
  /** Waiting calls are being started: a call that ends meanwhile starts no others. */
  isPumping = false;
  readonly #open: Pending[] = [];
  /** By key, from the first call on that differs from those in flight: while all are alike, keys do not matter. */
  #touches: StringHashMap<KeyUse> | undefined;
  /** The number of calls in flight that touch more than named keys. */
  #broad = 0;

  get isEmpty(): boolean {
    return this.#open.length === 0 && this.waiting.length === 0;
  }

  /** Whether the call may be sent to that destination beside those in flight. */
  canStart(pending: Pending, destination: Destination): boolean {
    const first = this.#open[0];
    if (first === undefined) return true;

    if (this.#touches === undefined) {
      if (destination !== 'many cells' && destination === first.destination && pending.isRead === first.isRead)
        return true;
      this.#touches = new StringHashMap();
      for (const one of this.#open) this.#touch(one);
    }

    const keys = keysOf(pending);
    return this.#broad === 0 && keys !== undefined && !keys.some((key) => this.#isTaken(key, pending, destination));
  }

  start(pending: Pending, destination: Destination): void {
    pending.destination = destination;
    pending.slot = this.#open.length;
    this.#open.push(pending);
    if (this.#touches !== undefined) this.#touch(pending);
  }

  /** Removes the first `count` waiting calls, which were started. */
  dequeue(count: number): void {
    // The usual case keeps its array: a new one would allocate seventeen places for the next call.
    if (this.waiting.length === 1) this.waiting.pop();
    else if (count === this.waiting.length) this.waiting = [];
    else this.waiting.splice(0, count);
  }

  /** A call that was started has ended. */
  finish(pending: Pending): void {
    const last = this.#open.pop()!;
    if (last !== pending) {
      this.#open[pending.slot] = last;
      last.slot = pending.slot;
    }
    if (this.#open.length === 0) {
      this.#touches = undefined;
      this.#broad = 0;
    } else if (this.#touches !== undefined) this.#release(pending, this.#touches);
  }

  #isTaken(key: Key, { isRead }: Pending, destination: Destination): boolean {
    const keyUse = this.#touches?.get(key);
    if (keyUse === undefined) return false;
    return destination === 'many cells' || keyUse.destination !== destination || keyUse.isRead !== isRead;
  }

  #touch(pending: Pending): void {
    const { isRead, destination } = pending;
    const keys = keysOf(pending);
    if (keys === undefined) this.#broad++;
    for (const key of keys ?? []) {
      const keyUse = this.#touches!.get(key);
      if (keyUse === undefined) this.#touches!.set(key, { isRead, destination, count: 1 });
      else keyUse.count++;
    }
  }

  #release(pending: Pending, touches: StringHashMap<KeyUse>): void {
    const keys = keysOf(pending);
    if (keys === undefined) this.#broad--;
    for (const key of keys ?? []) {
      const keyUse = touches.get(key);
      if (keyUse !== undefined && --keyUse.count === 0) touches.delete(key);
    }
  }
}

/** The keys that a call names, computed once; undefined if it touches others too. */
function keysOf(pending: Pending): readonly Key[] | undefined {
  pending.keys ??= namedIn(footprintOf(pending.call.command));
  return pending.keys === 'more' ? undefined : pending.keys;
}

function namedIn({ reads, writes, ranges, clears }: Footprint): readonly Key[] | 'more' {
  if (clears || ranges.length > 0 || reads.length + writes.length === 0) return 'more';
  if (reads.length === 0) return writes;
  return writes.length === 0 ? reads : [...reads, ...writes];
}

/** The queues of all orders that have calls in flight or waiting. */
export class OrderedCallQueues {
  readonly #orderedCallses = new IntMap<OrderedCalls>();

  /** Adds a call at the end of its order. */
  add(pending: Pending): void {
    const { connectionOrder: order } = pending.call;
    let orderedCalls = this.#orderedCallses.get(order);
    if (orderedCalls === undefined) {
      orderedCalls = new OrderedCalls();
      this.#orderedCallses.set(order, orderedCalls);
    }
    orderedCalls.waiting.push(pending);
  }

  /**
   * Starts the waiting calls of an order that may go, in order. `find` returns the destination of a call, `go` sends it
   * there.
   */
  startReady(
    order: number,
    find: (pending: Pending) => Destination,
    go: (pending: Pending, destination: Destination) => void,
  ): void {
    const orderedCalls = this.#orderedCallses.get(order);
    if (orderedCalls === undefined || orderedCalls.isPumping) return;

    orderedCalls.isPumping = true;
    let gone = 0;
    for (; gone < orderedCalls.waiting.length; gone++) {
      const next = orderedCalls.waiting[gone]!;
      const destination = find(next);
      if (destination === 'none yet' || !orderedCalls.canStart(next, destination)) break;
      orderedCalls.start(next, destination);
      go(next, destination);
    }

    if (gone > 0) orderedCalls.dequeue(gone);
    orderedCalls.isPumping = false;
    if (orderedCalls.isEmpty) this.#orderedCallses.delete(order);
  }

  /** A call that was started has ended. True if others of its order wait. */
  finish(pending: Pending): boolean {
    const { connectionOrder: order } = pending.call;
    const orderedCalls = must(this.#orderedCallses.get(order), 'TX-8: a call ended that was not started');
    orderedCalls.finish(pending);
    if (orderedCalls.isPumping) return false;
    if (orderedCalls.isEmpty) this.#orderedCallses.delete(order);
    return orderedCalls.waiting.length > 0;
  }

  isIdle(order: number): boolean {
    return this.#orderedCallses.get(order) === undefined;
  }

  /** The orders that have waiting calls. */
  get waiting(): readonly number[] {
    return [...this.#orderedCallses].filter(([, { waiting }]) => waiting.length > 0).map(([order]) => order);
  }

  /** Removes the calls whose timeout has passed. */
  expire(nowMs: number): readonly Pending[] {
    const late: Pending[] = [];
    for (const [order, orderedCalls] of this.#orderedCallses) {
      for (let i = orderedCalls.waiting.length - 1; i >= 0; i--) {
        if (orderedCalls.waiting[i]!.deadlineMs <= nowMs) late.unshift(...orderedCalls.waiting.splice(i, 1));
      }
      if (orderedCalls.isEmpty) this.#orderedCallses.delete(order);
    }
    return late;
  }
}
