import { toleratedConnections } from './limits.ts';

/** Counts the connections of each client. While they are scarce, a client with more than the mean gets no further one. */
export class ConnectionShares {
  readonly #scarceFrom: number;
  readonly #counts = new Map<string, number>();
  #total = 0;

  constructor(scarceFrom: number) {
    this.#scarceFrom = scarceFrom;
  }

  countOf(client: string): number {
    return this.#counts.get(client) ?? 0;
  }

  /** Whether the new connections of other clients come first. */
  mustYield(client: string): boolean {
    return this.countOf(client) >= toleratedConnections;
  }

  mustRefuse(client: string): boolean {
    const share = Math.max(toleratedConnections, this.#total / this.#counts.size);
    return this.#total >= this.#scarceFrom && this.countOf(client) >= share;
  }

  add(client: string): void {
    this.#counts.set(client, this.countOf(client) + 1);
    this.#total++;
  }

  remove(client: string): void {
    const count = this.countOf(client) - 1;
    this.#total--;

    if (count === 0) this.#counts.delete(client);
    else this.#counts.set(client, count);
  }
}
