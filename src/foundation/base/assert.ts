/**
 * Assertions detect bugs, never errors of the outside: a malformed message, a full disk or a peer that sends wrong data
 * is an ordinary value. A failed assertion stops its component, and the fault is reported.
 */

/** Thrown by a failed assertion. Only the component runtime catches it, to turn it into a fault. */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/**
 * Stops the component unless `condition` is true. Start the message with the number of the invariant, if there is one.
 * Pass a function if the message is expensive: it is called only if the assertion fails.
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionError(typeof message === 'string' ? message : message());
}

/** Returns the value. It can only be absent because of a bug. */
export function must<T>(value: T | undefined | null, message: string | (() => string)): T {
  if (value === undefined || value === null) {
    throw new AssertionError(typeof message === 'string' ? message : message());
  }
  return value;
}

/** For a branch that the type checker proves unreachable, so that a switch over kinds remains exhaustive. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable value: ${String((value as { kind?: string }).kind ?? value)}`);
}
