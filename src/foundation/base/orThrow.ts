import type { Result } from './result.ts';

/**
 * Returns the value of a result, or throws if it is a failure: an `Error` with the failure's message, and the failure
 * as its `cause`. For programs that prefer exceptions, as in `must(await store.get('key'))?.value`.
 */
export function orThrow<T>(result: Result<T, string | { readonly message: string }>): T {
  if (result.ok) return result.value;
  const { error } = result;
  throw new Error(typeof error === 'string' ? error : error.message, { cause: error });
}
