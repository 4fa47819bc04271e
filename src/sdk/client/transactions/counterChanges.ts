import type { Bytes, Key } from '../../../foundation/base/index.ts';
import { addIntegers, type Integer, parseInteger, type SimpleCommand } from '../../../store/command/index.ts';
import { invalid } from '../storeError.ts';
import { TransactionAbort } from './transactionAbort.ts';

/** The increments of a transaction, by key. */
export class CounterChanges {
  readonly #added = new Map<Key, Integer[]>();

  add(key: Key, by: Integer): void {
    const known = this.#added.get(key);
    if (known === undefined) this.#added.set(key, [by]);
    else known.push(by);
  }

  has(key: Key): boolean {
    return this.#added.has(key);
  }

  /**
   * The value of a key after the increments, given its current bytes. If it cannot be incremented, the transaction is
   * aborted before anything is written.
   */
  applied(key: Key, held: Bytes | undefined): Integer {
    let sum = held === undefined ? 0 : parseInteger(held);
    if (sum === undefined) throw new TransactionAbort(invalid('notAnInteger', 'the value is not an integer'));
    for (const by of this.#added.get(key) ?? []) {
      sum = addIntegers(sum, by);
      if (sum === undefined) throw new TransactionAbort(invalid('overflow', 'the sum does not fit 64 bits'));
    }
    return sum;
  }

  /** The whole value is overwritten or deleted, so earlier increments no longer count. */
  forget(key: Key): void {
    this.#added.delete(key);
  }

  /** The increment commands. They read nothing, so they do not conflict with other increments. */
  commands(): SimpleCommand[] {
    return [...this.#added].flatMap(([key, added]) => added.map((by) => ({ kind: 'increment', key, by }) as const));
  }
}
