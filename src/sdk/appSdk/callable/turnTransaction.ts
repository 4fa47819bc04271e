import { utf8Length } from '../../../foundation/base/index.ts';
import type { Integer, Work } from '../../../store/command/index.ts';
import {
  type Bridge,
  type DetachedTransaction,
  detachedTransaction,
  type Entry,
  json,
  type RangeQuery,
  type StoreError,
  type Transaction,
  TransactionAbort,
  textKey,
} from '../../client/index.ts';
import { CallError, keyOfText, RangeKeys, storeRetryMs, type Turn } from '../core/index.ts';
import type { HandlerTransaction } from './definition.ts';

const jsonValues = json();

/** The reads and writes of other keys in one turn. They join the commit of its component. */
export class TurnTransaction implements HandlerTransaction {
  readonly #turn: Turn;
  readonly #bridge: Bridge;
  readonly #transaction: DetachedTransaction<string, unknown>;
  /** Gets the same writes, to find an increment that would fail alone. Its reads are not checked, so none conflicts. */
  readonly #rehearsal: Transaction<string, unknown>;
  readonly #counters = new Set<string>();
  #hasSeenChange = false;

  constructor(turn: Turn, bridge: Bridge) {
    this.#turn = turn;
    this.#bridge = bridge;

    const codecs = { bridge: { ...bridge, call: this.#read }, keys: textKey, values: jsonValues };
    this.#transaction = detachedTransaction(codecs);
    this.#rehearsal = detachedTransaction(codecs).tx;
  }

  get needsRehearsal(): boolean {
    return this.#counters.size > 0;
  }

  get work(): Work {
    const work = this.#transaction.work();
    if (!this.#hasSeenChange) return work;

    // Two reads have contradicted each other. This check fails, so the handler runs again.
    return { ...work, checks: [{ key: RangeKeys.of(this.#turn.address).fence, version: 0 }] };
  }

  get(key: string): Promise<unknown> {
    return this.#transaction.tx.get(key).catch((thrown) => this.#rethrow(thrown));
  }

  range(query: RangeQuery<string>): Promise<readonly Entry<string, unknown>[]> {
    return this.#transaction.tx.range(query).catch((thrown) => this.#rethrow(thrown));
  }

  put(key: string, value: unknown, options?: { readonly expiresAfterMs?: number }): void {
    this.#write(key, utf8Length(JSON.stringify(value) ?? ''), (tx) => tx.put(key, value, options));
  }

  delete(key: string): void {
    this.#write(key, 0, (tx) => tx.delete(key));
  }

  increment(key: string, by: Integer = 1): void {
    this.#write(key, 0, (tx) => tx.increment(key, by));
    this.#counters.add(key);
  }

  /** Rejects if a key that was incremented holds no integer. */
  async rehearse(): Promise<void> {
    const reads = [...this.#counters].map(async (key) => {
      const sum = await this.#rehearsal.get(key).catch((thrown) => this.#rethrow(thrown, `Cannot increment ${key}`));

      // The increments of others could make so large a sum overflow, so the commit checks this key.
      if (typeof sum === 'number' && !Number.isSafeInteger(sum)) await this.get(key);
    });
    await Promise.all(reads);
  }

  #write(key: string, bytes: number, write: (tx: Transaction<string, unknown>) => void): void {
    this.#turn.countEffect(keyOfText(key).length + bytes);

    try {
      write(this.#transaction.tx);
      write(this.#rehearsal);
    } catch (thrown) {
      this.#rethrow(thrown);
    }
  }

  /** Waits for the writes of earlier turns, and for a store that is unavailable. */
  readonly #read: Bridge['call'] = async (command, timeoutMs) => {
    await new Promise<void>((resolve) => this.#turn.whenConfirmed(resolve));

    for (;;) {
      const reply = await this.#bridge.call(command, timeoutMs);
      const mayPass = reply.kind === 'refused' && reply.blockedBy !== 'denied';
      if (!mayPass || this.#turn.isAborted || this.#turn.hasEnded || this.#bridge.isOver) return reply;

      await this.#bridge.sleep(storeRetryMs);
    }
  };

  #rethrow(thrown: unknown, subject = 'Cannot use the store'): never {
    if (!(thrown instanceof TransactionAbort)) throw thrown;
    if (thrown.why !== 'again') throw callErrorOf(subject, thrown.why);

    this.#hasSeenChange = true;
    throw new CallError('unavailable', 'A key has changed between two reads. The handler runs again.');
  }
}

export function callErrorOf(subject: string, { kind, message }: StoreError): CallError {
  return new CallError(kind === 'invalid' ? kind : 'unavailable', `${subject}: ${message}.`);
}
