import type { Address } from '../../../foundation/world/index.ts';
import type { Applier } from '../applier.ts';
import { othersOf } from '../cellConfig.ts';
import type { Acceptor } from '../consensus/acceptor.ts';
import { learnerHeardMs, resendMs, settleMs } from '../limits.ts';
import type { ReplicaContext } from '../replicaContext.ts';

/**
 * Makes a replica ask for news if no leader sends it entries: a learner, a replica without state, or one that waits to
 * be deleted.
 */
export class CatchUpPoller {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  /** The peer that last announced news, as long as it answers. */
  source: Address | undefined;
  #nextMember = 0;
  #requestedMs = Number.NEGATIVE_INFINITY;
  #turnedMs = Number.NEGATIVE_INFINITY;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Applier) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
  }

  /** Asks the members in turn, from time to time, for entries that are unknown here. */
  ask(): void {
    const now = this.#context.world.clock.monotonicMs();
    if (this.#applier.catchUp.isInstalling || now - this.#requestedMs < resendMs) return;
    this.#requestedMs = now;
    const to = this.next();
    if (to !== undefined) this.#applier.catchUp.fetch(to);
  }

  tick(): void {
    const { hasState, catchUp } = this.#applier;
    const needsNothing = hasState && this.#acceptor.isMember() && !this.#applier.mergeApplier.isStalled;
    if (needsNothing || catchUp.isInstalling) return;

    const now = this.#context.world.clock.monotonicMs();
    // A source has news at every tick. Without one the only question is whether this copy may be deleted.
    if (this.source === undefined && now - this.#requestedMs < settleMs) return;

    this.#requestedMs = now;
    const to = this.#isTurn(now) ? this.#turn() : this.next();
    if (to !== undefined) catchUp.fetch(to);
  }

  /**
   * A replica that waits to be deleted asks every member from time to time. Its source may be a follower by now, and
   * only the leader knows whether this copy is needed.
   */
  #isTurn(now: number): boolean {
    if (this.#acceptor.isMember() || now - this.#turnedMs < settleMs) return false;
    this.#turnedMs = now;
    return true;
  }

  /** The peer to ask: the source, or the members in turn if it does not answer. */
  next(): Address | undefined {
    const { waitsSinceMs } = this.#applier.catchUp;
    const now = this.#context.world.clock.monotonicMs();
    const isSilent = waitsSinceMs !== undefined && now - waitsSinceMs >= learnerHeardMs;
    if (this.source !== undefined && !isSilent) return this.source;
    this.source = undefined;
    return this.#turn();
  }

  #turn(): Address | undefined {
    const others = othersOf(this.#acceptor.config, this.#context.self);
    const member = others[this.#nextMember++ % Math.max(1, others.length)];
    return member === undefined ? undefined : this.#context.addressOf(member);
  }
}
