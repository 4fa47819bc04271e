import { batchMax, batchMin, deferredMsMax } from './limits.ts';

interface Deferred {
  readonly sinceMs: number;
  readonly serve: () => void;
}

/**
 * Serves the connections and requests of heavy clients only when no connection waits to be accepted. Node accepts one in
 * each turn, in the order of arrival. So the connections of a flood would delay all others, unless those turns are short.
 */
export class ConnectionQueue {
  /** Oldest first. */
  readonly #deferred: Deferred[] = [];
  #hasAccepted = false;
  /** The entries that the next turn serves. */
  #batch: number = batchMin;

  /** Whether further connections may wait to be accepted, or earlier work is deferred. */
  get isBusy(): boolean {
    return this.#hasAccepted || this.#deferred.length > 0;
  }

  /** Must be called for each accepted connection. */
  onAccepted(): void {
    this.#hasAccepted = true;
    this.#batch = batchMin;
  }

  defer(serve: () => void): void {
    if (this.#deferred.length === 0) setImmediate(() => this.#onTurn());
    this.#deferred.push({ sinceMs: performance.now(), serve });
  }

  /** LOAD-3: overdue connections leave faster than new ones come, and each waiting request holds a connection. */
  #onTurn(): void {
    const isOverdue = performance.now() - this.#deferred[0]!.sinceMs >= deferredMsMax;
    const due = this.#hasAccepted && !isOverdue ? [] : this.#deferred.splice(0, this.#batch);

    // Long turns serve more requests a second, so they return while no connection comes.
    if (!this.#hasAccepted) this.#batch = Math.min(batchMax, this.#batch + 1);
    this.#hasAccepted = false;
    if (this.#deferred.length > 0) setImmediate(() => this.#onTurn());

    for (const { serve } of due) serve();
  }
}
