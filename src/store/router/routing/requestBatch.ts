import type { Address, World } from '../../../foundation/world/index.ts';
import { type RequestMessage, splitMessage } from '../../command/index.ts';
import type { ReadIndex } from './readIndex.ts';
import type { Route } from './route.ts';

/** The services of the router that a batch needs. */
export interface RequestBatchHost {
  send(to: Address, message: RequestMessage): void;
  atTurnEnd(run: () => void): void;
}

/** Collects calls, and sends them to their cells together at the end of a turn. */
export class RequestBatch {
  readonly #world: World;
  readonly #readIndex: ReadIndex;
  readonly #host: RequestBatchHost;
  #fresh = new Map<Route, { writes: number[]; reads: number[] }>();

  constructor(world: World, readIndex: ReadIndex, host: RequestBatchHost) {
    this.#readIndex = readIndex;
    this.#world = world;
    this.#host = host;
  }

  add(route: Route, sequence: number, isRead: boolean): void {
    if (this.#fresh.size === 0) this.#host.atTurnEnd(() => this.#flush());
    let fresh = this.#fresh.get(route);
    if (fresh === undefined) {
      fresh = { writes: [], reads: [] };
      this.#fresh.set(route, fresh);
    }
    (isRead ? fresh.reads : fresh.writes).push(sequence);
  }

  /** Sends at once. */
  send(route: Route, writes: Iterable<number>, reads: Iterable<number>): void {
    const now = this.#world.clock.monotonicMs();
    for (const message of route.writeMessages(writes, now)) this.#host.send(route.target, message);
    const message = route.readMessage(reads, now);
    if (message === undefined) return;
    for (const piece of splitMessage(message)) this.#host.send(route.target, piece);
  }

  sendAll(route: Route): void {
    this.send(route, [...route.writes.keys()], [...route.reads.keys()]);
  }

  #flush(): void {
    const fresh = this.#fresh;
    this.#fresh = new Map();
    for (const [route, { writes, reads }] of fresh) {
      const indexRequest = this.#readIndex.requestFor(route, reads);
      this.send(route, writes, indexRequest === undefined ? reads : []);
      if (indexRequest !== undefined) this.#host.send(route.target, indexRequest);
    }
  }
}
