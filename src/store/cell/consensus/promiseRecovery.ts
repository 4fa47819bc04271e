import type { PeerId } from '../../../foundation/membership/index.ts';
import type { Address } from '../../../foundation/world/index.ts';
import { othersOf } from '../cellConfig.ts';
import type { MessageOf } from '../cellMessages.ts';
import type { ReplicaContext } from '../replicaContext.ts';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, compareBallots, noBallot } from './ballot.ts';

/** Lets a replica that lost synced records find out what it may have promised, and answers others that ask. */
export class PromiseRecovery {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  #promiseQuery: PromiseQuery | undefined;

  constructor(context: ReplicaContext, acceptor: Acceptor) {
    this.#context = context;
    this.#acceptor = acceptor;
  }

  /** Whether all others have answered. */
  get isDone(): boolean {
    return this.#promiseQuery?.promise !== undefined;
  }

  forget(): void {
    this.#promiseQuery = undefined;
  }

  /** Another member lost its promises and asks for this one. */
  answer(to: Address, { nonce }: MessageOf<'recover'>): void {
    if (!this.#acceptor.isPromiseDurable) return;
    this.#context.reply(to, { ...this.#acceptor.header(), kind: 'recovered', nonce, promise: this.#acceptor.promise });
  }

  /** The highest promise, if this was the last missing answer. */
  take({ from, nonce, promise }: MessageOf<'recovered'>): Ballot | undefined {
    const promiseQuery = this.#promiseQuery;
    if (promiseQuery === undefined || promiseQuery.promise !== undefined) return undefined;
    promiseQuery.onRecovered(from, nonce, promise);
    if (promiseQuery.promise !== undefined) this.#acceptor.restorePromise(promiseQuery.promise);
    return promiseQuery.promise;
  }

  /** Asks the members that have not answered. */
  ask(): void {
    const others = othersOf(this.#acceptor.config, this.#context.self);
    this.#promiseQuery ??= new PromiseQuery(
      this.#context,
      others.map(({ id }) => id),
    );
    const { missing, nonce } = this.#promiseQuery;
    for (const member of others) {
      if (missing.has(member.id)) this.#context.send(member, { ...this.#acceptor.header(), kind: 'recover', nonce });
    }
  }
}

/**
 * A replica that lost synced records may have lost promises. It asks all other members for theirs. A candidate that got
 * a lost promise had promised its own ballot before, so the highest answer is at least as high (CELL-10).
 */
class PromiseQuery {
  readonly #nonce: number;
  readonly #missing: Set<PeerId>;
  #highest: Ballot = noBallot;

  constructor(context: ReplicaContext, others: readonly PeerId[]) {
    this.#nonce = context.world.entropy.u32();
    this.#missing = new Set(others);
  }

  get nonce(): number {
    return this.#nonce;
  }

  get missing(): ReadonlySet<PeerId> {
    return this.#missing;
  }

  /** The highest promise, once all have answered. */
  get promise(): Ballot | undefined {
    return this.#missing.size === 0 ? this.#highest : undefined;
  }

  onRecovered(from: PeerId, nonce: number, promise: Ballot): void {
    if (nonce !== this.#nonce || !this.#missing.delete(from)) return;
    if (compareBallots(promise, this.#highest) > 0) this.#highest = promise;
  }
}
