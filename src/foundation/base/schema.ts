import type { Bytes } from './bytes.ts';
import { MalformedError, Reader } from './reader.ts';
import { recordCodec } from './recordCodec.ts';
import { failure, type Result, success } from './result.ts';
import type { ByteSlice } from './slab.ts';
import { Writer } from './writer.ts';

/**
 * One value declares a record: its TypeScript type, encoder, decoder and validation are all derived from it, so they
 * cannot differ. All records on the wire and on the disk are declared with these combinators.
 *
 * Compatibility: tags of a union are never reused, and fields are never removed or reordered. To change a record, add a
 * new variant with a new tag.
 */
export interface Schema<T> {
  readonly write: (writer: Writer, value: T) => void;
  /** Throws MalformedError. Call it inside `parse`, or for bytes that are known to be valid. */
  readonly read: (reader: Reader) => T;
}

/** The type of the values that a schema describes. */
export type Infer<S> = S extends Schema<infer T> ? T : never;

const scratch = new Writer();

/** The encoded bytes of a value, as an exact copy. */
export function encode<T>(schema: Schema<T>, value: T): Bytes {
  scratch.reset();
  schema.write(scratch, value);
  return scratch.take();
}

/** Like `encode`, for bytes that are kept longer than others that are encoded at the same time. */
export function encodeLasting<T>(schema: Schema<T>, value: T): Bytes {
  scratch.reset();
  schema.write(scratch, value);
  return scratch.takeLasting();
}

/** The buffer of a longer transient value is not used again. */
const transientBytesMax = 4 * 1024 * 1024;
let transient = new Writer();

/** Like `encode`, without new memory. The bytes are valid until the next call. */
export function encodeTransient<T>(schema: Schema<T>, value: T): Bytes {
  if (transient.length > transientBytesMax) transient = new Writer();

  transient.reset();
  schema.write(transient, value);
  return transient.peek();
}

/**
 * Decodes the bytes from `at` (included) to `end` (excluded). Fails if they are malformed or if bytes are left after
 * the value.
 */
export function parse<T>(schema: Schema<T>, bytes: Bytes, at = 0, end = bytes.length): Result<T, string> {
  return parseBy(schema, new Reader(bytes, at, end));
}

/** Decodes all remaining bytes of a reader. Fails if they are malformed or if bytes are left after the value. */
export function parseBy<T>(schema: Schema<T>, reader: Reader): Result<T, string> {
  try {
    const value = schema.read(reader);
    return reader.remaining === 0 ? success(value) : failure(`${reader.remaining} bytes too many`);
  } catch (error) {
    if (error instanceof MalformedError) return failure(error.message);
    throw error;
  }
}

/** No value, for events without a payload. It takes no bytes. */
export const empty: Schema<void> = { write: () => {}, read: () => undefined };
/** An integer from 0 to 255, in one byte. */
export const u8: Schema<number> = { write: (w, v) => w.u8(v), read: (r) => r.u8() };
/** An integer from 0 to 65,535, in two bytes. */
export const u16: Schema<number> = { write: (w, v) => w.u16(v), read: (r) => r.u16() };
/** An integer from 0 to 2^32 - 1, in four bytes. */
export const u32: Schema<number> = { write: (w, v) => w.u32(v), read: (r) => r.u32() };
/** A number in double precision, in eight bytes. */
export const f64: Schema<number> = { write: (w, v) => w.f64(v), read: (r) => r.f64() };
/** An integer from -2^63 to 2^63 - 1, in eight bytes. */
export const i64: Schema<bigint> = { write: (w, v) => w.i64(v), read: (r) => r.i64() };
/** An integer from 0 to 2^53 - 1, in one to eight bytes: small numbers take fewer. */
export const varint: Schema<number> = { write: (w, v) => w.varint(v), read: (r) => r.varint() };
/** A text as UTF-8, after its length in bytes. */
export const text: Schema<string> = { write: (w, v) => w.text(v), read: (r) => r.text() };
/** A key: one character for each byte. */
export const key: Schema<string> = { write: (w, v) => w.key(v), read: (r) => r.key() };
/** Bytes, decoded as a view. Copy them if they must outlive the turn. */
export const bytes: Schema<Bytes> = { write: (w, v) => w.bytes(v), read: (r) => r.bytes() };
/** Like `bytes`, for values that never change. Long ones are not copied on their way to a socket. */
export const sharedBytes: Schema<Bytes> = { write: (w, v) => w.sharedBytes(v), read: bytes.read };
/** Bytes, decoded as a slice of the input, for values that are read at once. */
export const byteSlice: Schema<ByteSlice> = { write: (w, v) => w.part(v), read: (r) => r.part() };
/** True or false, in one byte. */
export const bool: Schema<boolean> = { write: (w, v) => w.u8(v ? 1 : 0), read: readBool };

function readBool(reader: Reader): boolean {
  const byte = reader.u8();
  if (byte > 1) throw new MalformedError(`a truth value is ${byte}`);
  return byte === 1;
}

/** One of several words. A word is encoded as its index: add new words only at the end. */
export function oneOf<const W extends string>(words: readonly W[]): Schema<W> {
  const codes = new Map<string, number>(words.map((w, i) => [w, i]));
  return {
    write: (w, value) => w.u8(codes.get(value)!),
    read: (r) => {
      const code = r.u8();
      const found = words[code];
      if (found === undefined) throw new MalformedError(`no word has the code ${code}`);
      return found;
    },
  };
}

/** A value that may be undefined. */
export function optional<T>(inner: Schema<T>): Schema<T | undefined> {
  return {
    write: (w, value) => {
      w.u8(value === undefined ? 0 : 1);
      if (value !== undefined) inner.write(w, value);
    },
    read: (r) => (readBool(r) ? inner.read(r) : undefined),
  };
}

/** An optional last field of a whole message. It takes no byte if it is missing, so earlier messages stay valid. */
export function trailing<T>(inner: Schema<T>): Schema<T | undefined> {
  return {
    write: (w, value) => {
      if (value !== undefined) inner.write(w, value);
    },
    read: (r) => (r.remaining > 0 ? inner.read(r) : undefined),
  };
}

/** A list: its length, then its items. */
export function list<T>(inner: Schema<T>): Schema<readonly T[]> {
  return {
    write: (w, items) => {
      w.varint(items.length);
      for (const item of items) inner.write(w, item);
    },
    read: (r) => {
      const length = r.varint();
      // Every item except an empty record takes a byte, so a length above the remaining bytes is invalid. Refusing it
      // early saves memory.
      if (length > r.remaining) throw new MalformedError(`a list announces ${length} items`);

      // Most lists are this short, and a pushed array allocates space for seventeen items.
      if (length === 1) return [inner.read(r)];
      if (length === 2) return [inner.read(r), inner.read(r)];

      const items: T[] = [];
      for (let i = 0; i < length; i++) items.push(inner.read(r));
      return items;
    },
  };
}

// A schema is invariant in its type, so only `any` allows all fields. Infer restores each type.
// biome-ignore lint/suspicious/noExplicitAny: see above.
type Fields = Readonly<Record<string, Schema<any>>>;
type RecordOf<F> = { readonly [K in keyof F]: Infer<F[K]> };
type AnySchema = Schema<unknown>;

/** A record of named fields, written in the order of their declaration. */
export function record<const F extends Fields>(fields: F): Schema<RecordOf<F>> {
  return recordCodec(Object.keys(fields), Object.values(fields)) as Schema<RecordOf<F>>;
}

/** A variant of a union: its tag on the wire and its fields. */
export interface Variant<F> {
  readonly tag: number;
  readonly fields: F;
}

/** Declares a variant of a union: its tag, which must never be reused for another one, and its fields. */
export function variant<const F extends Fields>(tag: number, fields: F): Variant<F> {
  return { tag, fields };
}

type Variants = Readonly<Record<string, Variant<Fields>>>;
type UnionOf<V extends Variants> = {
  [K in keyof V]: { readonly kind: K } & RecordOf<V[K]['fields']>;
}[keyof V];

/** One of several variants, as readonly data with a `kind`. A switch over the kind is exhaustive. */
export function union<const V extends Variants>(variants: V): Schema<UnionOf<V>> {
  const byKind = new Map<string, { tag: number; body: AnySchema }>();
  const byTag: ({ kind: string; body: AnySchema } | undefined)[] = [];
  for (const [kind, { tag, fields }] of Object.entries(variants)) {
    if (byTag[tag] !== undefined) throw new TypeError(`tag ${tag} is used by ${byTag[tag].kind} and by ${kind}`);
    const body = recordCodec(Object.keys(fields), Object.values(fields), kind) as AnySchema;
    byKind.set(kind, { tag, body });
    byTag[tag] = { kind, body };
  }
  return {
    write: (w, value) => {
      const { tag, body } = byKind.get((value as { kind: string }).kind)!;
      w.u8(tag);
      body.write(w, value);
    },
    read: (r) => {
      const tag = r.u8();
      const found = byTag[tag];
      if (found === undefined) throw new MalformedError(`no variant has the tag ${tag}`);
      return found.body.read(r) as UnionOf<V>;
    },
  };
}

/** Encodes like `inner`, but converts the values to another type. */
export function mapped<A, B>(inner: Schema<A>, to: (value: A) => B, from: (value: B) => A): Schema<B> {
  return { write: (w, value) => inner.write(w, from(value)), read: (r) => to(inner.read(r)) };
}

/** A schema that is declared later, for recursive records. */
export function lazy<T>(schema: () => Schema<T>): Schema<T> {
  return { write: (w, value) => schema().write(w, value), read: (r) => schema().read(r) };
}
