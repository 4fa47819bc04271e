import {
  type Bytes,
  bytesOfKey,
  bytesOfText,
  type Key,
  keyAfter,
  keyOfBytes,
  prefixRange,
  type Range,
  textOfBytes,
  userKeyBytesMax,
} from '../../foundation/base/index.ts';

/** Sorts the records above all keys of users (docs/internals/reserved-keys.md). */
const keyPrefix: Key = '\xff'.repeat(userKeyBytesMax);

/** Returns the reserved key of a record. Its name has 1 to 256 bytes. */
export function keyOfRecord(name: string): Key {
  return keyPrefix + keyOfBytes(bytesOfText(name));
}

export function nameOfRecord(key: Key): string {
  return textOfBytes(bytesOfKey(key.slice(keyPrefix.length)));
}

export interface RecordCodec<T> {
  encode(value: T): Bytes;
  /** Throws if the bytes are invalid. */
  decode(bytes: Bytes): T;
}

/** Records with neighbouring keys. */
export interface RecordRange<T> {
  readonly range: Range;
  readonly codec: RecordCodec<T>;
  idOf(name: string): string;
}

/** One record with values of the type T. As a range it has the id ''. */
export class RecordRef<T> implements RecordRange<T> {
  readonly name: string;
  readonly key: Key;
  readonly codec: RecordCodec<T>;

  constructor(name: string, codec: RecordCodec<T>) {
    this.name = name;
    this.key = keyOfRecord(name);
    this.codec = codec;
  }

  get range(): Range {
    return { from: this.key, to: keyAfter(this.key) };
  }

  idOf(): string {
    return '';
  }

  matches(name: string): boolean {
    return name === this.name;
  }
}

/** The records whose names are a prefix and an id. */
export class RecordFamily<T> implements RecordRange<T> {
  readonly prefix: string;
  readonly range: Range;
  readonly codec: RecordCodec<T>;

  constructor(prefix: string, codec: RecordCodec<T>) {
    this.prefix = prefix;
    this.range = prefixRange(keyOfRecord(prefix));
    this.codec = codec;
  }

  at(id: string): RecordRef<T> {
    return new RecordRef(this.prefix + id, this.codec);
  }

  /** Returns the records whose ids have a prefix. Their ids there lack it. */
  below(prefix: string): RecordFamily<T> {
    return new RecordFamily(this.prefix + prefix, this.codec);
  }

  /** Returns the records whose ids sort before this one. */
  before(id: string): RecordRange<T> {
    return {
      range: { from: this.range.from, to: this.at(id).key },
      codec: this.codec,
      idOf: (name) => this.idOf(name),
    };
  }

  /** Returns the record of a log. The number is padded, so that the names sort by it. */
  numbered(number: number): RecordRef<T> {
    return this.at(String(number).padStart(12, '0'));
  }

  idOf(name: string): string {
    return name.slice(this.prefix.length);
  }

  matches(name: string): boolean {
    return name.startsWith(this.prefix);
  }
}
