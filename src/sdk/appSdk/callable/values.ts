import { attempt } from '../../../foundation/base/index.ts';
import { CallError, textOfThrown, type ValueEncoding } from '../core/index.ts';

/*
 * Values are JSON in which `{"$":TAG,"v":...}` stands for anything that JSON lacks. It is a stored format: tags never
 * change. Objects are numbered in the order of their first appearance, and later appearances are references.
 */

const depthMax = 500;
/** Characters of an exception's message, of its stack, and of each of its fields. */
const errorLengthMax = 16_384;
const errorFieldsMax = 32;

const arrayTypes = [
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
];
const errorTypes = [TypeError, RangeError, SyntaxError, ReferenceError];

/** A class whose objects contain no others. */
interface Leaf {
  readonly type: { readonly name: string; readonly prototype: unknown };
  write(value: never): unknown;
  read(written: never): object;
}

const leaves: readonly Leaf[] = [
  { type: Date, write: (date: Date) => date.toJSON(), read: (text: string | null) => new Date(text ?? Number.NaN) },
  {
    type: RegExp,
    write: ({ source, flags }: RegExp) => [source, flags],
    read: ([source, flags]: [string, string]) => new RegExp(source, flags),
  },
  { type: Buffer, write: base64Of, read: (text: string) => Buffer.from(bufferIn(text)) },
  { type: ArrayBuffer, write: (buffer: ArrayBuffer) => base64Of(new Uint8Array(buffer)), read: bufferIn },
  ...arrayTypes.map((type) => ({ type, write: base64Of, read: (text: string) => new type(bufferIn(text)) })),
];

function base64Of({ buffer, byteOffset, byteLength }: ArrayBufferView): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64');
}

function bufferIn(base64: string): ArrayBuffer {
  return new Uint8Array(Buffer.from(base64, 'base64')).buffer;
}

/** A value that cannot be encoded. The path grows while it is thrown upward. */
class Unsupported {
  readonly what: string;
  path = '';

  constructor(what: string) {
    this.what = what;
  }
}

/** Converts a value to one that `JSON.stringify` keeps. */
class Encoder {
  readonly #numbers = new Map<object, number>();
  #depth = 0;

  convert(value: unknown): unknown {
    switch (typeof value) {
      case 'string':
      case 'boolean':
        return value;
      case 'number':
        if (Object.is(value, -0)) return { $: 'number', v: '-0' };
        return Number.isFinite(value) ? value : { $: 'number', v: String(value) };
      case 'bigint':
        return { $: 'bigint', v: String(value) };
      case 'undefined':
        return { $: 'undefined' };
      case 'object':
        return value && this.#reference(value);
      default:
        throw new Unsupported(`a ${typeof value}`);
    }
  }

  #reference(value: object): unknown {
    const number = this.#numbers.get(value);
    if (number !== undefined) return { $: 'ref', v: number };
    if (++this.#depth > depthMax) throw new Unsupported(`nested more than ${depthMax} levels deep`);

    this.#numbers.set(value, this.#numbers.size);
    const converted = this.#object(value);
    this.#depth--;
    return converted;
  }

  #object(value: object): unknown {
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Array.prototype) return this.#array(value as unknown[]);
    if (prototype === Object.prototype || prototype === null) return this.#plain(value, prototype === null);
    if (prototype === Map.prototype) return { $: 'Map', v: this.#pairs(value as Map<unknown, unknown>) };
    if (prototype === Set.prototype) return { $: 'Set', v: this.#array([...(value as Set<unknown>)]) };

    const leaf = leaves.find(({ type }) => type.prototype === prototype);
    if (leaf === undefined) throw new Unsupported(`an object of the class ${prototype.constructor?.name}`);
    return { $: leaf.type.name, v: leaf.write(value as never) };
  }

  #array(items: readonly unknown[]): unknown {
    const converted = items.map((item, index) => this.#at(index, item));
    if (Object.values(items).length === items.length && !converted.includes(undefined)) return converted;

    throw new Unsupported('an array with holes or named fields');
  }

  #plain(value: object, isBare: boolean): unknown {
    if (Object.getOwnPropertySymbols(value).length > 0) throw new Unsupported('an object with a symbol as key');
    if (isBare) return { $: 'bare', v: this.#pairs(Object.entries(value)) };
    if (Object.hasOwn(value, '$') || Object.hasOwn(value, '__proto__'))
      return { $: 'object', v: this.#pairs(Object.entries(value)) };

    const converted: Record<string, unknown> = { ...value };
    for (const key in converted) converted[key] = this.#at(key, converted[key]);
    return converted;
  }

  #pairs(entries: Iterable<readonly [unknown, unknown]>): unknown {
    return Array.from(entries, ([key, value]) => [this.convert(key), this.#at(key, value)]);
  }

  #at(key: unknown, value: unknown): unknown {
    try {
      return this.convert(value);
    } catch (thrown) {
      const step = typeof key === 'string' ? `.${key}` : `[${typeof key === 'number' ? key : '...'}]`;
      if (thrown instanceof Unsupported) thrown.path = step + thrown.path;
      throw thrown;
    }
  }
}

type Pairs = readonly (readonly [unknown, unknown])[];

/** Converts parsed JSON back, in place. */
class Decoder {
  readonly #objects: object[] = [];

  restore(parsed: unknown): unknown {
    if (typeof parsed !== 'object' || parsed === null) return parsed;

    const fields = parsed as Record<string, unknown>;
    if (Object.hasOwn(fields, '$')) return this.#tagged(fields['$'], fields['v']);

    this.#objects.push(fields);
    for (const key of Object.keys(fields)) fields[key] = this.restore(fields[key]);
    return fields;
  }

  #tagged(tag: unknown, written: unknown): unknown {
    switch (tag) {
      case 'undefined':
        return undefined;
      case 'number':
        return Number(written);
      case 'bigint':
        return BigInt(written as string);
      case 'ref':
        return this.#objects[written as number];
      case 'object':
        return this.#plain({}, written as Pairs);
      case 'bare':
        return this.#plain(Object.create(null), written as Pairs);
      case 'Map':
        return this.#map(written as Pairs);
      case 'Set':
        return this.#set(written as readonly unknown[]);
      default:
        return this.#leaf(tag, written);
    }
  }

  #plain(object: object, pairs: Pairs): object {
    const traits = { enumerable: true, writable: true, configurable: true };
    this.#objects.push(object);

    for (const [key, value] of pairs)
      Object.defineProperty(object, String(key), { ...traits, value: this.restore(value) });
    return object;
  }

  #map(pairs: Pairs): object {
    const map = new Map();
    this.#objects.push(map);

    for (const [key, value] of pairs) map.set(this.restore(key), this.restore(value));
    return map;
  }

  #set(items: readonly unknown[]): object {
    const set = new Set();
    this.#objects.push(set);

    for (const item of items) set.add(this.restore(item));
    return set;
  }

  #leaf(tag: unknown, written: unknown): object {
    const leaf = leaves.find(({ type }) => type.name === tag);
    if (leaf === undefined) throw new CallError('invalid', `A value has the unknown type ${tag}. Upgrade the library.`);

    const object = leaf.read(written as never);
    this.#objects.push(object);
    return object;
  }
}

function encode(value: unknown, subject: string): string {
  try {
    return JSON.stringify(new Encoder().convert(value));
  } catch (thrown) {
    if (!(thrown instanceof Unsupported)) throw thrown;

    const advice = 'Use plain objects, arrays, Map, Set, Date and bytes';
    throw new CallError(
      'invalid',
      `Cannot store ${subject}${thrown.path.slice(0, 200)}: it is ${thrown.what}. ${advice}.`,
    );
  }
}

function decode(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  return text.includes('{"$":') ? new Decoder().restore(parsed) : parsed;
}

interface ThrownError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Includes hidden fields such as `cause`. An error among them becomes a plain object. */
function fieldsOf(thrown: object): (readonly [string, unknown])[] {
  const plain = (value: unknown): unknown =>
    value instanceof Error ? { ...value, name: value.name, message: value.message } : value;
  const names = Object.getOwnPropertyNames(thrown).filter((name) => name !== 'stack' && name !== 'message');

  return names.map((name) => {
    const value: unknown = Reflect.get(thrown, name);
    return [name, Array.isArray(value) ? value.map(plain) : plain(value)];
  });
}

/** Keeps the name, the message, the stack, and fields such as `code`. It never throws. */
function encodeThrown(thrown: unknown): string {
  const isKept = (value: unknown): boolean => (attempt(() => encode(value, '').length) ?? Infinity) <= errorLengthMax;
  const entries = typeof thrown === 'object' ? (attempt(() => fieldsOf(thrown!)) ?? []) : [];
  const isError = thrown instanceof Error;

  const error: ThrownError = {
    name: isError ? String(thrown.name) : 'Error',
    message: (typeof thrown === 'string' ? thrown : textOfThrown(thrown)).slice(0, errorLengthMax),
    stack: isError ? String(thrown.stack).slice(0, errorLengthMax) : undefined,
    fields: Object.fromEntries(entries.slice(0, errorFieldsMax).filter(([, value]) => isKept([[value]]))),
  };
  return encode(error, 'error');
}

/** Returns the exception of a handler, for its caller. */
export function decodeThrown(text: string): Error {
  const { name, message, stack, fields } = decode(text) as ThrownError;
  const type = errorTypes.find((one) => one.name === name) ?? Error;
  const error = Object.assign(new type(message), fields);

  if (error.name !== name) error.name = name;
  if (stack !== undefined) error.stack = stack;
  return error;
}

export const values: ValueEncoding = { encode, decode, encodeThrown };
