import type { Key } from '../../../foundation/base/index.ts';
import type { Answer, Command, Obstacle, SimpleCommand } from '../../../store/command/index.ts';
import { ask } from '../ask.ts';
import type { Bridge } from '../bridge.ts';
import { lockPatienceMs, lockPauseMaxMs, lockPauseMs, renewalsPerLease } from '../limits.ts';
import { reservedBy, type StoreError, unavailable } from '../storeError.ts';
import { TransactionAbort } from './transactionAbort.ts';

/** Events about the reservations of a transaction, for example to show them to users. */
export type LockNews<K> =
  /** This transaction has reserved the key: no other client can write it. */
  | { readonly kind: 'reserved'; readonly key: K; readonly isExclusive: boolean }
  /**
   * Another client has reserved the key, for at least `remainingMs` even if it is not renewed. This transaction waits
   * or starts again.
   */
  | { readonly kind: 'waiting'; readonly key: K; readonly by: string; readonly remainingMs: number }
  /**
   * The lease ended before it could be renewed. This attempt will not be committed, and the transaction starts again.
   */
  | { readonly kind: 'lost'; readonly key: K };

/** The age of a transaction, over all its attempts. The oldest transaction never has to give way. */
export interface Seniority {
  /** Log time of its first reservation. */
  sinceMs: number | undefined;
  /** How long it has waited for reservations of others. */
  waitedMs: number;
  /** Set if the last attempt gave way to an older transaction: the error that names it. */
  gaveWay: StoreError | undefined;
}

interface EagerLocksOptions {
  readonly bridge: Bridge;
  /** Unique for each attempt. */
  readonly id: string;
  /** The name that others see. */
  readonly label: string;
  readonly leaseMs: number;
  readonly seniority: Seniority;
  readonly tell: (news: LockNews<Key>) => void;
}

type Reserved = Answer & { readonly kind: 'reserved' };

/**
 * The reservations of one attempt of a transaction. They are taken one after the other, in the order in which the body
 * touches keys, and renewed until the attempt ends.
 *
 * Deadlocks are impossible. An attempt without reservations may wait, because nothing waits for it. One that holds
 * reservations waits only for younger transactions. Otherwise it releases everything and starts again, keeping its age.
 */
export class EagerLocks {
  readonly #options: EagerLocksOptions;
  /** Requested keys, and whether they are requested for writing. */
  readonly #wanted = new Map<Key, boolean>();
  readonly #held = new Map<Key, boolean>();
  #tail: Promise<void> = Promise.resolve();
  #isOver = false;
  #isLost = false;

  constructor(options: EagerLocksOptions) {
    this.#options = options;
  }

  /**
   * Reserves a key, for writing or shared with other readers. Resolves when the key is reserved. Otherwise it throws a
   * `TransactionAbort`.
   */
  touch(key: Key, isExclusive: boolean): Promise<void> {
    const wanted = this.#wanted.get(key);
    if (wanted === undefined || (isExclusive && !wanted)) {
      this.#wanted.set(key, isExclusive);
      this.#tail = this.#tail.then(() => this.#take(key, isExclusive));
      // Writes do not wait for their reservation. A failure is reported to the next caller that does.
      this.#tail.catch(() => undefined);
    }
    return this.#tail;
  }

  /** Waits until all touched keys are reserved. */
  held(): Promise<void> {
    return this.#tail;
  }

  /** Commands that make the transaction fail if one of its reservations has been lost. */
  get checks(): SimpleCommand[] {
    return [...this.#held].map(([key, isExclusive]) => this.#renewal(key, isExclusive));
  }

  /** Releases everything that may be reserved. */
  async release(): Promise<void> {
    this.#isOver = true;
    await this.#tail.catch(() => undefined);
    const { bridge, id: holder } = this.#options;
    await Promise.all([...this.#wanted.keys()].map((key) => ask(bridge, { kind: 'release', key, holder })));
  }

  async #take(key: Key, isExclusive: boolean): Promise<void> {
    const { bridge, seniority, tell } = this.#options;
    let waitsFor = '';
    for (let pauseMs = lockPauseMs; ; pauseMs = Math.min(2 * pauseMs, lockPauseMaxMs)) {
      if (this.#isOver || this.#isLost) throw new TransactionAbort('again');

      const { obstacle, sinceMs } = await this.#ask(this.#reservation(key, isExclusive));
      seniority.sinceMs ??= sinceMs;
      if (obstacle === undefined) break;

      const { holder, label: by, remainingMs } = obstacle;
      if (holder !== waitsFor) tell({ kind: 'waiting', key, by, remainingMs });
      waitsFor = holder;
      if (seniority.waitedMs >= lockPatienceMs) throw new TransactionAbort(reservedBy(by, remainingMs));

      if (this.#held.size > 0 && !this.#isOlderThan(obstacle)) {
        seniority.gaveWay = reservedBy(by, remainingMs);
        throw new TransactionAbort('again');
      }

      const restMs = pauseMs * (0.5 + bridge.fraction());
      seniority.waitedMs += restMs;
      await bridge.sleep(restMs);
    }

    const isFirst = this.#held.size === 0;
    this.#held.set(key, isExclusive);
    tell({ kind: 'reserved', key, isExclusive });
    if (isFirst) void this.#keep();
  }

  #isOlderThan({ holder, sinceMs }: Obstacle): boolean {
    const { id, seniority } = this.#options;
    const own = seniority.sinceMs ?? Number.POSITIVE_INFINITY;
    return own === sinceMs ? id < holder : own < sinceMs;
  }

  /** Renews the reservations until the attempt ends. */
  async #keep(): Promise<void> {
    const { bridge, leaseMs } = this.#options;
    for (;;) {
      await bridge.sleep(leaseMs / renewalsPerLease, true);
      if (this.#isOver || this.#isLost || bridge.isOver) return;
      await Promise.all([...this.#held].map(([key, isExclusive]) => this.#renew(key, isExclusive)));
    }
  }

  /** If no answer comes, the next renewal may succeed. If that fails too, the lease ends. */
  async #renew(key: Key, isExclusive: boolean): Promise<void> {
    const answer = await ask(this.#options.bridge, this.#renewal(key, isExclusive));
    const isGone = answer.ok && answer.value.kind === 'reserved' && answer.value.obstacle !== undefined;
    if (!isGone || this.#isOver || this.#isLost) return;

    this.#isLost = true;
    const telling = (async () => this.#options.tell({ kind: 'lost', key }))();
    // An error thrown by the `onLock` callback aborts the transaction, as everywhere else. This renewal is not awaited,
    // so the error goes to the next caller that waits.
    this.#tail = Promise.all([this.#tail, telling]).then(() => undefined);
    this.#tail.catch(() => undefined);
  }

  #reservation(key: Key, isExclusive: boolean): Command {
    const { id: holder, label, leaseMs, seniority } = this.#options;
    return { kind: 'reserve', key, holder, label, sinceMs: seniority.sinceMs, isExclusive, leaseMs };
  }

  #renewal(key: Key, isExclusive: boolean) {
    const { id: holder, leaseMs } = this.#options;
    return { kind: 'renew', key, holder, isExclusive, leaseMs } as const;
  }

  async #ask(command: Command): Promise<Reserved> {
    const answer = await ask(this.#options.bridge, command);
    // Nothing of the transaction has been written yet, whatever the outcome of this call.
    if (!answer.ok) throw new TransactionAbort(answer.error.kind === 'unknown' ? unavailable(noAnswer) : answer.error);
    if (answer.value.kind !== 'reserved') throw new TransactionAbort(unavailable('unexpected answer to a reservation'));
    return answer.value;
  }
}

const noAnswer = 'timed out while reserving a key';
