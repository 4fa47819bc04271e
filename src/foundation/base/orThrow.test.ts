import { expect, test } from 'vitest';
import { orThrow } from './orThrow.ts';
import { failure, success } from './result.ts';

test("returns the value, or throws an error with the failure's message and the failure as its cause", () => {
  expect(orThrow(success(undefined))).toBeUndefined();
  expect(orThrow(success('apple'))).toBe('apple');
  const error = { kind: 'unavailable', message: 'the store is not available: no majority answers' };
  expect(() => orThrow(failure(error))).toThrow(new Error(error.message, { cause: error }));
  expect(() => orThrow(failure('the port is in use'))).toThrow('the port is in use');
});
