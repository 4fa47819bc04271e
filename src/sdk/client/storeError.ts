import { type OperationId, type Problem, unnamedOperation } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';

/** Why an operation failed. Errors are returned as values, not thrown. `message` is a text for people. */
export type StoreError =
  /** The operation was not executed: no majority of the cell answers, or this peer is overloaded. Try again. */
  | { readonly kind: 'unavailable'; readonly message: string }
  /**
   * The operation may have been executed. `store.outcome(operation)` returns what happened, once the cell answers
   * again. If the peer stopped or the connection ended meanwhile, that is `forgotten`.
   */
  | { readonly kind: 'unknown'; readonly message: string; readonly operation: OperationId }
  /** Other writes changed what the transaction had read, in every attempt. */
  | { readonly kind: 'conflict'; readonly message: string }
  /**
   * The operation was not executed: keys that it would write were reserved by others for longer than it could wait. Try
   * again later.
   */
  | { readonly kind: 'reserved'; readonly message: string }
  /** The operation itself is invalid, or the user of a client may not do it (`denied`). Retrying does not help. */
  | { readonly kind: 'invalid'; readonly message: string; readonly problem: Problem | 'denied' };

export function refused({ reason, blockedBy }: Reply & { readonly kind: 'refused' }): StoreError {
  if (blockedBy === 'reserved') return reserved(reason);
  if (blockedBy === 'denied') return invalid('denied', reason);
  return blockedBy === 'apart' ? invalid('malformed', reason) : unavailable(reason);
}

/** Begins the message of an error of the kind `unavailable`. */
export const storeIsUnavailable = 'the store is not available';

export function unavailable(reason: string): StoreError {
  return { kind: 'unavailable', message: `${storeIsUnavailable}: ${reason}` };
}

/** `remainingMs`: when the reservation ends if it is not renewed. */
export function reservedBy(label: string, remainingMs: number): StoreError {
  const seconds = Math.max(0, remainingMs / 1000).toFixed(1);
  return reserved(`the key is reserved by ${label} for another ${seconds} s, or longer if renewed. Try again later`);
}

export function reserved(message: string): StoreError {
  return { kind: 'reserved', message };
}

export function unknownOutcome(operation: OperationId): StoreError {
  const { session, sequence } = operation;
  const message =
    session === unnamedOperation.session
      ? 'the peer stopped or the connection ended before the answer arrived. The write may have been executed: read the current value'
      : `operation ${session}-${sequence} timed out and may have been executed. Before you repeat it, call store.outcome(error.operation)`;
  return { kind: 'unknown', operation, message };
}

export function conflict(attempts: number): StoreError {
  return {
    kind: 'conflict',
    message: `the transaction conflicted with other writes ${attempts} times. Try again later`,
  };
}

export function invalid(problem: Problem | 'denied', message: string): StoreError {
  return { kind: 'invalid', problem, message };
}
