import type { Result } from '../../../foundation/base/index.ts';
import type { StoreError } from '../storeError.ts';

/**
 * Thrown inside the body of a transaction to end the attempt: with an error, or with 'again' to start over. The caller
 * of the body catches it.
 */
export class TransactionAbort {
  readonly why: StoreError | 'again';

  constructor(why: StoreError | 'again') {
    this.why = why;
  }
}

/** Returns the value of a result. A failure aborts the transaction. */
export function orAbort<T>(result: Result<T, StoreError>): T {
  if (!result.ok) throw new TransactionAbort(result.error);
  return result.value;
}
