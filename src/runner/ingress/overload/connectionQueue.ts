import { deferredConnectionMsMax, deferredConnectionsPerTurn } from './limits.ts';

interface Deferred {
  readonly sinceMs: number;
  readonly serve: () => void;
}

/**
 * Serves some new connections only when no other one waits to be accepted. Node accepts one connection in each turn,
 * in the order of arrival. So the connections of a flood would delay all others, unless those turns are short.
 */
export class ConnectionQueue {
  /** Oldest first. */
  readonly #deferred: Deferred[] = [];
  #hasAccepted = false;

  /** Must be called for each accepted connection. */
  onAccepted(): void {
    this.#hasAccepted = true;
  }

  defer(serve: () => void): void {
    if (this.#deferred.length === 0) setImmediate(() => this.#onTurn());
    this.#deferred.push({ sinceMs: performance.now(), serve });
  }

  /** LOAD-3: overdue connections leave faster than new ones come. */
  #onTurn(): void {
    const isOverdue = performance.now() - this.#deferred[0]!.sinceMs >= deferredConnectionMsMax;
    const due = this.#hasAccepted && !isOverdue ? [] : this.#deferred.splice(0, deferredConnectionsPerTurn);

    this.#hasAccepted = false;
    if (this.#deferred.length > 0) setImmediate(() => this.#onTurn());

    for (const { serve } of due) serve();
  }
}
