import { type Bytes, bytesOfKey, type Key, keyOfBytes, type Range, textOfBytes } from '../../foundation/base/index.ts';
import { refuseOthers, text } from './valueCodec.ts';

/** Converts keys of a program to keys of the store and back. The order of keys must stay the same. */
export interface KeyCodec<K> {
  encode(key: K): Key;
  decode(key: Key): K;
  /**
   * The range that contains all keys of this codec, if that is not the whole store. Ranges and watches stay within it.
   */
  readonly bounds?: Range;
  /**
   * The range of all keys that begin with `prefix`, if that is not simply every key whose bytes begin with the encoded
   * prefix.
   */
  subspace?(prefix: K): Range;
}

/** ASCII text is its own key. */
const isAscii = (key: string): boolean => !/[^\0-\x7f]/.test(key);

/** Strings, in the order of their code points (which is the order of their UTF-8 bytes). */
export const textKey: KeyCodec<string> = {
  encode: (key) => (typeof key === 'string' && isAscii(key) ? key : keyOfBytes(text.encode(key))),
  decode: (key) => (isAscii(key) ? key : textOfBytes(bytesOfKey(key))),
};

/** Plain bytes. */
export const bytesKey: KeyCodec<Bytes> = {
  encode: (key) => {
    refuseOthers(key);
    return keyOfBytes(key);
  },
  decode: bytesOfKey,
};

/**
 * Wraps a codec and checks its keys. Characters above 0xff would be truncated to a byte, so two keys could become the
 * same.
 */
export function checkedKeys<K>(codec: KeyCodec<K>): KeyCodec<K> {
  const { bounds } = codec;
  return {
    encode: (key) => {
      const encoded = codec.encode(key);
      if (!/[^\0-\xff]/.test(encoded)) return encoded;
      throw new TypeError(`a key must have one character (0 to 255) for each byte, but "${encoded}" has others`);
    },
    decode: (key) => codec.decode(key),
    ...(bounds && { bounds }),
    ...(codec.subspace && { subspace: (prefix: K) => codec.subspace!(prefix) }),
  };
}

/** A part of a tuple. Parts of different types sort by type: strings, numbers, bytes, dates, booleans, tuples. */
export type TuplePart = string | number | Bytes | Moment | boolean | readonly TuplePart[];
/** A date: milliseconds since 1970, as returned by `date.getTime()`. */
export interface Moment {
  readonly atMs: number;
}
export type Tuple = readonly TuplePart[];

const textMark = '\x02';
const numberMark = '\x03';
const bytesMark = '\x04';
const dateMark = '\x05';
const truthMark = '\x06';
const tupleMark = '\x07';
/** Above every mark, and below 0xff, which follows an escaped zero byte. */
const marksEnd = '\x08';
const end = '\0';
/** A zero byte inside a part is escaped, so that the end of a part sorts before any content. */
const escapedZero = '\0\xff';

/**
 * Tuples, in the order of their parts. All keys with the same first parts are adjacent, and `range({ prefix: ['de'] })`
 * finds them. With a `space`, all keys begin with its parts, which the program does not see: a subspace.
 */
export function tupleKey<T extends Tuple>(space: Tuple = []): KeyCodec<T> {
  const before = encodeTuple(space);
  return {
    encode: (parts) => before + encodeTuple(parts),
    decode: (key) => decodeTuple(key.slice(before.length)) as unknown as T,
    bounds: subspaceOf(before),
    subspace: (parts) => subspaceOf(before + encodeTuple(parts)),
  };
}

/**
 * The range of tuples that begin with `before`: a mark must follow. Without that check `['a\0']` would match the
 * prefix `['a']`, because its bytes begin the same.
 */
function subspaceOf(before: Key): Range {
  return { from: before, to: before + marksEnd };
}

function encodeTuple(parts: Tuple): Key {
  return parts.map(encodePart).join('');
}

function encodePart(part: TuplePart): Key {
  if (typeof part === 'string') return textMark + escapeZeros(textKey.encode(part)) + end;
  if (typeof part === 'number') return numberMark + encodeNumber(part);
  if (typeof part === 'boolean') return truthMark + (part ? '\x01' : '\0');
  if (part instanceof Uint8Array) return bytesMark + escapeZeros(keyOfBytes(part)) + end;
  if (typeof part !== 'object' || part === null) throw new TypeError(`${part} cannot be a part of a key`);
  if ('atMs' in part) return dateMark + encodeNumber(part.atMs);
  return tupleMark + escapeZeros(encodeTuple(part)) + end;
}

function decodeTuple(key: Key): TuplePart[] {
  const parts: TuplePart[] = [];
  let at = 0;
  while (at < key.length) {
    const mark = key[at]!;
    if (mark === numberMark || mark === dateMark) {
      const value = decodeNumber(key.slice(at + 1, at + 9));
      parts.push(mark === dateMark ? { atMs: value } : value);
      at += 9;
    } else if (mark === truthMark) {
      parts.push(key[at + 1] === '\x01');
      at += 2;
    } else {
      const stop = endOf(key, at + 1);
      parts.push(decodeEnded(mark, key.slice(at + 1, stop).replaceAll(escapedZero, '\0')));
      at = stop + 1;
    }
  }
  return parts;
}

function decodeEnded(mark: string, raw: Key): TuplePart {
  if (mark === tupleMark) return decodeTuple(raw);
  return mark === textMark ? textKey.decode(raw) : bytesOfKey(raw);
}

function escapeZeros(raw: Key): Key {
  return raw.replaceAll('\0', escapedZero);
}

/** The index of the zero byte that ends a part: one that is not followed by 0xff. */
function endOf(key: Key, from: number): number {
  let at = key.indexOf(end, from);
  while (at >= 0 && key[at + 1] === '\xff') at = key.indexOf(end, at + 2);
  return at < 0 ? key.length : at;
}

/** A double as eight bytes that sort like the numbers: the sign bit is flipped, and for negative numbers all bits. */
function encodeNumber(value: number): Key {
  if (typeof value !== 'number') throw new TypeError(`atMs must be a number of milliseconds, got ${typeof value}`);

  const view = new DataView(new ArrayBuffer(8));
  // Adding 0 turns -0 into 0, which is the same number.
  view.setFloat64(0, value + 0);

  const bytes = new Uint8Array(view.buffer);
  const isNegative = (bytes[0]! & 0x80) !== 0;
  for (let i = 0; i < 8; i++) bytes[i] = isNegative ? ~bytes[i]! : i === 0 ? bytes[i]! ^ 0x80 : bytes[i]!;
  return keyOfBytes(bytes);
}

function decodeNumber(key: Key): number {
  const bytes = bytesOfKey(key);
  const isNegative = (bytes[0]! & 0x80) === 0;
  for (let i = 0; i < 8; i++) bytes[i] = isNegative ? ~bytes[i]! : i === 0 ? bytes[i]! ^ 0x80 : bytes[i]!;
  return new DataView(bytes.buffer).getFloat64(0);
}
