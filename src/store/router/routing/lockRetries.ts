import type { PeerVersions } from '../../../foundation/membership/index.ts';
import { heldMs, heldMsMax } from '../limits.ts';
import type { Pending } from '../pending.ts';
import type { RequestBatch } from './requestBatch.ts';
import type { Route } from './route.ts';

/**
 * Calls whose keys are locked by an undecided transaction or a reservation. They were not executed, and are sent again
 * shortly.
 */
export class LockRetries {
  readonly #requestBatch: RequestBatch;
  readonly #after: (delayMs: number, run: () => void) => void;
  readonly #versions: Pick<PeerVersions, 'level'>;

  constructor(
    requestBatch: RequestBatch,
    after: (delayMs: number, run: () => void) => void,
    versions: Pick<PeerVersions, 'level'>,
  ) {
    this.#requestBatch = requestBatch;
    this.#after = after;
    this.#versions = versions;
  }

  add(route: Route, id: number, pending: Pending): void {
    if (pending.isWaitingForLock) return;

    pending.isWaitingForLock = true;
    const pauseMs = Math.min(heldMsMax, heldMs * 2 ** pending.lockRetries++);
    // From feature level 1 on leaders answer only when the lock is released or the wait was too long, so there is no
    // need for a pause.
    const isFree = this.#versions.level > 0 && pending.obstacle?.kind === 'locked';
    this.#after(isFree ? 0 : pauseMs, () => this.#sendAgain(route, id, pending));
  }

  /** A write is sent together with those that must follow it, because the cell did not execute them either. */
  #sendAgain(route: Route, id: number, pending: Pending): void {
    const { isRead, call } = pending;
    pending.isWaitingForLock = false;
    if ((isRead ? route.reads : route.writes).get(id) !== pending) return;
    if (isRead) this.#requestBatch.send(route, [], [id]);
    else
      this.#requestBatch.send(
        route,
        call.connectionOrder === 0 ? [id] : route.orders.writesOf(call.connectionOrder),
        [],
      );
  }
}
