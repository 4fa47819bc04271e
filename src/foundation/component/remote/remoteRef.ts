import type { Schema } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import type { Recipient } from '../index.ts';

/** A reference of another peer is no longer valid. */
export interface RefLost {
  readonly kind: 'lost';
  readonly peer: Address;
  readonly reason: string;
  /** Number of events sent to it that the other peer has not confirmed. They may have arrived or not. */
  readonly unconfirmed: number;
}

/** An event that a local component sends to a reference of another peer. */
export interface RemoteEvent {
  readonly to: RemoteRef;
  readonly event: unknown;
}

/** The local form of a reference of another peer. Events sent to it after its loss are dropped. */
export class RemoteRef implements Recipient<unknown> {
  /** The other peer's number for the reference; 0 if it was lost before it arrived. */
  readonly number: number;
  readonly schema: Schema<unknown>;
  /** Number of events that wait to be sent. */
  waiting = 0;
  readonly tell: (event: unknown) => void;
  readonly #watchers = new Set<Recipient<RefLost>>();
  #refLost: RefLost | undefined = undefined;

  constructor(number: number, schema: Schema<unknown>, post: Recipient<RemoteEvent>) {
    this.number = number;
    this.schema = schema;
    this.tell = (event) => {
      if (this.#refLost !== undefined) return;
      this.waiting++;
      post.tell({ to: this, event });
    };
  }

  get isLost(): boolean {
    return this.#refLost !== undefined;
  }

  lose(refLost: RefLost): void {
    if (this.isLost) return;
    this.#refLost = refLost;
    for (const watcher of this.#watchers) watcher.tell(refLost);
    this.#watchers.clear();
  }

  watch(watcher: Recipient<RefLost>): () => void {
    if (this.#refLost !== undefined) watcher.tell(this.#refLost);
    else this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }
}

/**
 * Notifies `watcher` once when a reference of another peer is lost, because that peer is gone or the connection that
 * the reference came over has ended. If it is already lost, this happens at once. References of this peer are never
 * lost. Returns a function that ends the watch.
 */
export function watchLoss(recipient: Recipient<never>, watcher: Recipient<RefLost>): () => void {
  return recipient instanceof RemoteRef ? recipient.watch(watcher) : () => {};
}
