import type { ChangePosition } from '../command/index.ts';
import type { RecordClient } from './recordClient.ts';
import type { RecordRange } from './recordRef.ts';

/**
 * Calls back soon after a record of a range has changed. It proves nothing, because it may wait at a former leader: its
 * owner still reads the records from time to time.
 */
export class RecordWatch {
  readonly #records: RecordClient;
  readonly #source: RecordRange<unknown>;
  readonly #onChange: () => void;
  #state: 'closed' | 'opening' | 'open' = 'closed';
  #isWanted = false;

  constructor(records: RecordClient, source: RecordRange<unknown>, onChange: () => void) {
    this.#records = records;
    this.#source = source;
    this.#onChange = onChange;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** A failed call closes the watch, until the next call of this method. */
  follow(isWanted: boolean): void {
    this.#isWanted = isWanted;
    if (isWanted && this.#state === 'closed') this.#open();
  }

  /** The position is taken before the callback, so a read in the callback and the next wait leave no gap. */
  #open(): void {
    this.#state = 'opening';
    this.#ask(undefined, (position) => {
      this.#state = 'open';
      this.#onChange();
      this.#wait(position);
    });
  }

  #wait(since: ChangePosition): void {
    this.#ask(since, (position, hasChanged) => (hasChanged ? this.#open() : this.#wait(position)));
  }

  #ask(since: ChangePosition | undefined, done: (position: ChangePosition, hasChanged: boolean) => void): void {
    const options = { since, rowsMax: 1, bytesMax: 1, waits: since !== undefined, locks: false };

    this.#records.call({ kind: 'changes', ...this.#source.range, ...options }, (answer) => {
      if (answer?.kind === 'changes' && this.#isWanted) done(answer.next, answer.missed || answer.changes.length > 0);
      else this.#state = 'closed';
    });
  }
}
