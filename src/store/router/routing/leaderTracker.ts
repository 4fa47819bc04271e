import type { Address } from '../../../foundation/world/index.ts';
import type { RequestMessage } from '../../command/index.ts';
import { markReturned, type Pending } from '../pending.ts';
import type { RequestBatch } from './requestBatch.ts';
import type { Route } from './route.ts';
import type { Routes } from './routes.ts';

/** Tracks the peer to which the calls of each cell are sent: its leader if known, else one member after the other. */
export class LeaderTracker {
  readonly #routes: Routes;
  readonly #requestBatch: RequestBatch;

  constructor(routes: Routes, requestBatch: RequestBatch) {
    this.#routes = routes;
    this.#requestBatch = requestBatch;
  }

  /** The peer that was asked does not lead. It may know the leader. */
  redirected(from: Address, message: RequestMessage & { kind: 'notLeader' }): void {
    const { cell, session, leader } = message;
    const isMeant = (one: Route): boolean => session === '' || session === one.session;
    const route = this.#routes.find(cell, isMeant) ?? this.#routes.get(cell);
    if (route === undefined) return;

    const isTarget = from === route.target;
    if (isTarget) route.hasAnswered = true;

    // It leads, but is overloaded: the calls are repeated like those to a slow leader.
    if (leader === from) return;

    const { writes, reads } = route;
    const ids = message.ids.flatMap((id) => route.takeIndexBatch(id) ?? id);
    const back = [...message.sequences.map((id) => writes.get(id)), ...ids.map((id) => reads.get(id))];

    // Some calls may have been sent to another peer meanwhile.
    for (const pending of back) if (pending?.sentTo === from) markReturned(pending);
    // Without a known leader the next tick asks another member, which leaves time for the election.
    if (isTarget && leader !== '') this.#turnTo(route, leader);
  }

  /** The peer that was asked does not lead any more: its open calls are sent again, to its successor if known. */
  leaderChanged(from: Address, message: RequestMessage & { kind: 'leaderChanged' }): void {
    const { cell, leader } = message;
    for (const route of this.#routes) {
      if (route.hint.cell !== cell || from !== route.target) continue;
      route.hasAnswered = true;
      for (const pending of route.writes.values()) markReturned(pending);
      if (leader !== '') this.#turnTo(route, leader);
    }
  }

  /** Asks another member for calls that take longer than a living leader needs. */
  retryOverdue(route: Route, nowMs: number): void {
    const { writes, reads } = route.overdue(nowMs);
    if (writes.length === 0 && reads.length === 0) return;
    route.tryNextMember();
    this.#requestBatch.send(route, writes, reads);
  }

  /**
   * Sends only calls that the new leader did not get before, or has returned: a busy leader gets no second copy of the
   * rest.
   */
  #turnTo(route: Route, leader: Address): void {
    route.target = leader;
    const isNews = ([, { sentTo, sentMs }]: [number, Pending]): boolean =>
      sentTo !== leader || sentMs === Number.NEGATIVE_INFINITY;
    const [writes, reads] = [route.writes, route.reads].map((calls) => [...calls].filter(isNews).map(([id]) => id));
    this.#requestBatch.send(route, writes!, reads!);
  }
}
