import type { Pending } from '../pending.ts';

/** Open eventual writes that depend on each other, by their tickets, and the calls that must wait for them. */
export class EventualWriteChain {
  /** The order in which the router executes them; 0 if they belong to several orders. */
  readonly order: number;
  /** In the order in which they were taken. */
  readonly #open = new Set<number>();
  #behind: { readonly last: number; readonly pending: Pending }[] = [];

  constructor(order: number) {
    this.order = order;
  }

  get isOpen(): boolean {
    return this.#open.size > 0;
  }

  get isOver(): boolean {
    return this.#open.size === 0 && this.#behind.length === 0;
  }

  add(ticket: number): void {
    this.#open.add(ticket);
  }

  /** Makes a call wait for all writes up to that ticket. It does not wait for later ones, which might never end. */
  wait(pending: Pending, last: number): void {
    this.#behind.push({ last, pending });
  }

  /** A write has ended; returns the calls that can go now. */
  end(ticket: number): readonly Pending[] {
    this.#open.delete(ticket);
    const [oldest = Number.POSITIVE_INFINITY] = this.#open;
    const waiting = this.#behind.findIndex(({ last }) => last >= oldest);
    return this.#behind.splice(0, waiting < 0 ? this.#behind.length : waiting).map(({ pending }) => pending);
  }

  /** Removes the calls whose timeout has passed. */
  expire(nowMs: number): readonly Pending[] {
    const late = this.#behind.filter(({ pending }) => pending.deadlineMs <= nowMs);
    this.#behind = this.#behind.filter(({ pending }) => pending.deadlineMs > nowMs);
    return late.map(({ pending }) => pending);
  }
}
