import { type Bytes, copyBytes, failure, type Key, type Result, success } from '../../foundation/base/index.ts';
import type { Bridge } from './bridge.ts';
import type { KeyCodec } from './keyCodec.ts';
import { invalid, type StoreError } from './storeError.ts';
import type { ValueCodec } from './valueCodec.ts';

/** A store, with the codecs for its keys and values. */
export interface Codecs<K, V> {
  readonly bridge: Bridge;
  readonly keys: KeyCodec<K>;
  readonly values: ValueCodec<V>;
}

/** A key and its value as the store holds them. */
export interface Row {
  readonly key: Key;
  readonly value: Bytes;
  readonly version: number;
}

/** A value with its version. Versions grow with every change of any key in the cell. */
export interface Entry<K, V> {
  readonly key: K;
  readonly value: V;
  readonly version: number;
}

/*
 * Redis clients and other programs may write anything. A value that the codec cannot decode is not a bug of the program
 * that reads it, so it is returned as an error that names the key.
 */

export function entryOf<K, V>(
  { keys, values }: Pick<Codecs<K, V>, 'keys' | 'values'>,
  row: Row,
): Result<Entry<K, V>, StoreError> {
  const key = keyOf(keys, row.key);
  if (!key.ok) return key;
  const value = valueAt(values, row.key, row.value);
  return value.ok ? success({ key: key.value, value: value.value, version: row.version }) : value;
}

export function keyOf<K>(keys: KeyCodec<K>, key: Key): Result<K, StoreError> {
  return decoded('the key', key, () => keys.decode(key));
}

/** Decodes the value of a key, or a member of its set. */
export function valueAt<V>(values: ValueCodec<V>, key: Key, bytes: Bytes): Result<V, StoreError> {
  // The bytes may be memory of the store, and a codec may return a view of its input.
  return decoded('the value of', key, () => values.decode(copyBytes(bytes)));
}

function decoded<T>(subject: string, key: Key, decode: () => T): Result<T, StoreError> {
  try {
    return success(decode());
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    const message = `the codec cannot decode ${subject} "${spelled(key)}" (${reason}). Read it with another codec`;
    return failure(invalid('malformed', message));
  }
}

/** A key as printable text, whatever its bytes. */
export function spelled(key: Key): string {
  return key.replace(/[^ -~]/g, (one) => `\\x${one.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
