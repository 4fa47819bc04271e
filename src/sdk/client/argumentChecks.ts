import { type Bytes, type Key, reservedFrom } from '../../foundation/base/index.ts';
import { type Expiry, type Integer, isInteger, type OperationId } from '../../store/command/index.ts';
import { keyBytesMax, reservedKeyBytesMax, validateNamed, valueBytesMax } from '../../store/state/index.ts';
import type { KeyCodec } from './keyCodec.ts';
import { invalid, type StoreError } from './storeError.ts';
import { TransactionAbort } from './transactions/transactionAbort.ts';

/*
 * TypeScript types prevent most invalid arguments. The rest comes from untyped programs, and from calculations that
 * gave NaN. Such a call is refused with an error and has no effect, because doing something else than the program meant
 * would be worse.
 */

export function checkPut(options: {
  readonly when?: string;
  readonly expiresAfterMs?: number;
}): StoreError | undefined {
  const { when = 'always', expiresAfterMs = 0 } = options;
  if (!['always', 'absent', 'present'].includes(when)) {
    return invalid('malformed', `when must be 'absent', 'present' or undefined, not ${when}`);
  }
  return isAmount(expiresAfterMs)
    ? undefined
    : invalid('malformed', `expiresAfterMs is not a number: ${expiresAfterMs}`);
}

export function checkRead(options: {
  readonly maxStalenessMs?: number;
  readonly limit?: number;
}): StoreError | undefined {
  const { maxStalenessMs = 0, limit = 0 } = options;
  if (!isAmount(maxStalenessMs)) return invalid('malformed', `maxStalenessMs is not a number: ${maxStalenessMs}`);
  const isLimit = limit === Number.POSITIVE_INFINITY || (Number.isSafeInteger(limit) && limit >= 0);
  return isLimit ? undefined : invalid('malformed', `limit must be a whole number, not ${limit}`);
}

export function checkSum(by: Integer): StoreError | undefined {
  if (isInteger(by)) return undefined;
  return invalid('notAnInteger', `${by} cannot be added. Use a whole number up to 2^53 - 1, or a 64-bit bigint`);
}

export function checkOutcome({ session, sequence }: OperationId): StoreError | undefined {
  if (typeof session === 'string' && Number.isSafeInteger(sequence) && sequence >= 0) return undefined;
  return invalid('malformed', "invalid operation. Use the `operation` of an error of kind 'unknown'");
}

function isAmount(value: number): boolean {
  return typeof value === 'number' && !Number.isNaN(value);
}

/*
 * The commands of a transaction are executed independently: if the state refuses one because of its size, the others
 * still take effect. So a command that the state would refuse aborts the transaction before anything is sent.
 */

/** Returns the key, or aborts the transaction if the key is too long to be written. */
export function checkKey(key: Key, bytesMax = keyBytesMax): Key {
  if (key.length <= bytesMax) return key;
  throw new TransactionAbort(invalid('tooLarge', `the key is longer than ${bytesMax} bytes`));
}

/** The longest key of a plain value. The system's own records have a codec of their own, and longer keys. */
export function longestKey({ bounds }: Pick<KeyCodec<never>, 'bounds'>): number {
  return bounds !== undefined && bounds.from >= reservedFrom ? reservedKeyBytesMax : keyBytesMax;
}

export function checkValue(value: Bytes): Bytes {
  if (value.length <= valueBytesMax) return value;
  throw new TransactionAbort(invalid('valueTooLarge', `the value is longer than ${valueBytesMax} bytes`));
}

/** Returns the name of a member, or aborts the transaction if it is too long for the set. */
export function checkName(key: Key, name: Key): Key {
  const refused = validateNamed(key, 'set', name, 0);
  if (refused?.kind !== 'error') return name;
  throw new TransactionAbort(invalid(refused.problem, refused.text));
}

/** The expiry for these options. Without options the value does not expire. */
export function expiryOf({ expiresAfterMs }: { readonly expiresAfterMs?: number }): Expiry {
  return expiresAfterMs === undefined ? { kind: 'never' } : { kind: 'after', afterMs: expiresAfterMs };
}
