import type { Bridge } from '../bridge.ts';
import { invalid } from '../storeError.ts';
import { TransactionAbort } from './transactionAbort.ts';

const isOver =
  'this transaction has already ended. The function given to transact must await everything that it starts';

/**
 * Tracks the calls of a transaction body, so that no write is lost silently.
 *
 * After the body has returned, further calls throw. If the body was interrupted, or still has calls in progress when it
 * returns, the result of the transaction is an error, and later calls have no effect. Every read settles nevertheless,
 * because other code may wait for resources that the body releases at its end.
 */
export class TransactionScope {
  readonly #bridge: Pick<Bridge, 'sleep'>;
  readonly #open = new Set<Promise<unknown>>();
  /** Number of calls by the body so far. */
  #count = 0;
  #end: 'returned' | 'abandoned' | undefined;

  constructor(bridge: Pick<Bridge, 'sleep'>) {
    this.#bridge = bridge;
  }

  /**
   * Returns the result of the body. Fails if the body makes further calls after it has returned, because they may
   * include writes.
   */
  async run<T>(body: () => Promise<T>): Promise<T> {
    try {
      const value = await body();
      if (this.#open.size > 0) await this.#rest();
      this.#end = 'returned';
      return value;
    } catch (thrown) {
      this.#end = 'abandoned';
      throw thrown;
    }
  }

  /**
   * Reads in progress may be abandoned on purpose, for example after a `Promise.race`. Only a further call shows that
   * the body did not wait for its own work.
   */
  async #rest(): Promise<void> {
    const count = this.#count;
    await Promise.allSettled(this.#open);
    // Code that awaits the reads through several promises continues slightly later.
    await this.#bridge.sleep(0);
    if (this.#count !== count) throw new TransactionAbort(invalid('malformed', isOver));
  }

  /** Throws if the body has returned, because the error could not be reported in any other way. */
  admit(): void {
    if (this.#end === 'returned') throw new Error(isOver);
    this.#count++;
  }

  /** Runs a read of the body. */
  read<T>(run: () => Promise<T>): Promise<T> {
    const reading = this.#read(run);
    this.#open.add(reading);
    const close = (): void => void this.#open.delete(reading);
    // A body may start a read and never await it. If it fails, that must not end the program as an unhandled rejection.
    reading.then(close, close);
    return reading;
  }

  async #read<T>(run: () => Promise<T>): Promise<T> {
    this.admit();
    return run();
  }
}
