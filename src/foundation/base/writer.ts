import { type Bytes, concatBytes, utf8Length } from './bytes.ts';
import { allocate, allocateLongLived, allocateOutbound, type ByteSlice, copyPart, copyToSlab } from './slab.ts';

const initialCapacityBytes = 1024;
/**
 * From this length on, a writer hands out its buffer if it is nearly full: a copy would cost more than a new buffer.
 */
const givenBytesMin = 256 * 1024;
/** Up to this length a loop is faster than the view that a bulk copy needs. */
const loopedBytesMax = 64;
/** From this length on, `sharedBytes` keeps a reference in place of a copy. */
const referencedBytesMin = 8 * 1024;

/** Bytes that belong before the offset `at` of a writer's buffer. */
interface Reference {
  at: number;
  readonly bytes: Bytes;
}

/**
 * Appends values to a growing buffer. One writer is reused for many messages: `take` returns an exact copy and `reset`
 * starts again, so encoding allocates once per message and never per field. Little-endian.
 */
export class Writer {
  #bytes: Uint8Array;
  #view: DataView;
  /** The used part of the buffer. */
  #length = 0;
  #references: Reference[] = [];
  #referencedLength = 0;

  constructor(capacityBytes: number = initialCapacityBytes) {
    this.#bytes = new Uint8Array(capacityBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }

  get length(): number {
    return this.#length + this.#referencedLength;
  }

  reset(): void {
    this.#length = 0;
    if (this.#referencedLength > 0) this.#dropReferences();
  }

  /** Removes everything after this length. */
  cutTo(length: number): void {
    this.#copyReferences();
    this.#length = length;
  }

  /** Returns the written bytes, for the caller to keep. Reset the writer before the next write. */
  take(): Bytes {
    return this.#takeLarge() ?? this.#copyTo(allocate(this.#length));
  }

  /** Like `take`, for bytes that are kept longer than others that are written at the same time. */
  takeLasting(): Bytes {
    return this.#takeLarge() ?? this.#copyTo(allocateLongLived(this.#length));
  }

  /** Like `take`, for bytes that go to a socket: see `allocateOutbound`. */
  takeOutbound(): Bytes {
    return this.#takeLarge() ?? this.#copyTo(allocateOutbound(this.#length));
  }

  /** Like `take`, as consecutive pieces, among them the long values of `sharedBytes` themselves. */
  takePieces(): readonly Bytes[] {
    if (this.#referencedLength === 0) return [this.take()];
    return this.#piecesOf(this.#copyTo(allocateOutbound(this.#length)));
  }

  #takeLarge(): Bytes | undefined {
    if (this.#referencedLength > 0) return concatBytes(this.#piecesOf(this.#bytes));
    return this.#isGiven() ? this.#give() : undefined;
  }

  /** `own`: the buffer, or a copy of it. */
  #piecesOf(own: Bytes): Bytes[] {
    const pieces: Bytes[] = [];
    let from = 0;
    for (const { at, bytes } of this.#references) {
      pieces.push(own.subarray(from, at), bytes);
      from = at;
    }

    if (from < this.#length) pieces.push(own.subarray(from, this.#length));
    return pieces;
  }

  /** Puts the referenced bytes in their places in the buffer. */
  #copyReferences(): void {
    if (this.#referencedLength === 0) return;

    let shift = this.#referencedLength;
    let end = this.#reserve(shift);
    for (const { at, bytes } of this.#references.reverse()) {
      this.#bytes.copyWithin(at + shift, at, end);
      shift -= bytes.length;
      this.#bytes.set(bytes, at + shift);
      end = at;
    }

    this.#dropReferences();
  }

  #refer(at: number, bytes: Bytes): void {
    this.#references.push({ at, bytes });
    this.#referencedLength += bytes.length;
  }

  #dropReferences(): void {
    this.#references = [];
    this.#referencedLength = 0;
  }

  #copyTo(copy: Uint8Array): Bytes {
    copyPart(this.#bytes, 0, this.#length, copy, 0);
    return copy;
  }

  #isGiven(): boolean {
    return this.#length >= givenBytesMin && this.#length >= 0.9 * this.#bytes.length;
  }

  #give(): Bytes {
    const given = this.#bytes.subarray(0, this.#length);
    this.#bytes = new Uint8Array(initialCapacityBytes);
    this.#view = new DataView(this.#bytes.buffer);
    this.#length = 0;
    return given;
  }

  /** Like `takeOutbound`, with a copy of `start` in front. */
  takeBehind(start: Bytes): Uint8Array {
    this.#copyReferences();

    const { length } = start;
    const copy = allocateOutbound(length + this.#length);
    copyPart(start, 0, length, copy, 0);
    copyPart(this.#bytes, 0, this.#length, copy, length);
    return copy;
  }

  /** Like `take`, as a slice of a shared array: for many short values. */
  takePart(): ByteSlice {
    this.#copyReferences();
    return copyToSlab(this.#bytes, this.#length);
  }

  /** The written bytes without a copy, valid only until the next write. */
  peek(): Bytes {
    this.#copyReferences();
    return this.#bytes.subarray(0, this.#length);
  }

  /** Writes a value after its length, and returns this length. */
  sized<T>(schema: { readonly write: (writer: Writer, value: T) => void }, value: T): number {
    const at = this.#reserve(1);
    const before = this.length;
    schema.write(this, value);

    const length = this.length - before;
    if (length < 0x80) this.#bytes[at] = length;
    else this.#makeRoom(at, length);
    return length;
  }

  /** Copies the last `length` bytes of another writer, after their length. They must be whole values. */
  sizedEnd(other: Writer, length: number): void {
    this.varint(length);

    const references = other.#references;
    let first = references.length;
    let ownLength = length;
    while (first > 0 && references[first - 1]!.at > other.#length - ownLength)
      ownLength -= references[--first]!.bytes.length;

    const from = other.#length - ownLength;
    const at = this.#reserve(ownLength);
    copyPart(other.#bytes, from, ownLength, this.#bytes, at);
    for (let i = first; i < references.length; i++) this.#refer(references[i]!.at - from + at, references[i]!.bytes);
  }

  /** Makes space for a length that needs more than the one byte reserved at `at`, by moving the value. */
  #makeRoom(at: number, length: number): void {
    const shift = varintBytes(length) - 1;
    const end = this.#reserve(shift);
    this.#bytes.copyWithin(at + 1 + shift, at + 1, end);
    for (const reference of this.#references) if (reference.at > at) reference.at += shift;

    this.#length = at;
    this.varint(length);
    this.#length = end + shift;
  }

  u8(value: number): void {
    const at = this.#reserve(1);
    this.#bytes[at] = value;
  }

  u16(value: number): void {
    const at = this.#reserve(2);
    this.#view.setUint16(at, value, true);
  }

  u32(value: number): void {
    const at = this.#reserve(4);
    this.#view.setUint32(at, value, true);
  }

  f64(value: number): void {
    const at = this.#reserve(8);
    this.#view.setFloat64(at, value, true);
  }

  i64(value: bigint): void {
    const at = this.#reserve(8);
    this.#view.setBigInt64(at, value, true);
  }

  /** An integer from 0 to 2^53 - 1 in one to eight bytes, seven bits each, the lowest first. */
  varint(value: number): void {
    let rest = value;
    let at = this.#reserve(8);
    const start = at;
    const bytes = this.#bytes;

    while (rest >= 0x80) {
      // The bit operation keeps the lowest 32 bits of any safe integer, and is far cheaper than a remainder.
      bytes[at++] = (rest & 0x7f) | 0x80;
      rest = rest < 0x8000_0000 ? rest >>> 7 : Math.floor(rest / 0x80);
    }

    bytes[at++] = rest;
    this.#length = start + (at - start);
  }

  raw(bytes: Bytes): void {
    const { length } = bytes;
    const at = this.#reserve(length);
    if (length > loopedBytesMax) this.#bytes.set(bytes, at);
    else for (let i = 0; i < length; i++) this.#bytes[at + i] = bytes[i]!;
  }

  /** The length, then the bytes. */
  bytes(bytes: Bytes): void {
    this.varint(bytes.length);
    this.raw(bytes);
  }

  /** @internal Like `bytes`, for a value that never changes. A long one is copied only when that is needed. */
  sharedBytes(bytes: Bytes): void {
    this.varint(bytes.length);
    if (bytes.length < referencedBytesMin) this.raw(bytes);
    else this.#refer(this.#length, bytes);
  }

  /** Like `bytes`, for a slice of a larger array. */
  part({ bytes, at, end }: ByteSlice): void {
    const length = end - at;
    this.varint(length);
    const start = this.#reserve(length);
    copyPart(bytes, at, length, this.#bytes, start);
  }

  /** A string with one character (0 to 255) for each byte: the length, then the bytes. */
  key(key: string): void {
    this.varint(key.length);
    const at = this.#reserve(key.length);
    const bytes = this.#bytes;
    for (let i = 0; i < key.length; i++) bytes[at + i] = key.charCodeAt(i);
  }

  /** A text as UTF-8: the length in bytes, then the bytes. */
  text(text: string): void {
    const length = utf8Length(text);
    if (length === text.length) {
      this.key(text);
      return;
    }
    this.varint(length);
    for (const character of text) this.#codePoint(character.codePointAt(0)!);
  }

  #codePoint(found: number): void {
    const point = found >= 0xd800 && found <= 0xdfff ? 0xfffd : found;
    if (point < 0x80) {
      this.u8(point);
    } else if (point < 0x800) {
      this.u8(0xc0 | (point >> 6));
      this.u8(0x80 | (point & 0x3f));
    } else {
      if (point < 0x10000) {
        this.u8(0xe0 | (point >> 12));
      } else {
        this.u8(0xf0 | (point >> 18));
        this.u8(0x80 | ((point >> 12) & 0x3f));
      }
      this.u8(0x80 | ((point >> 6) & 0x3f));
      this.u8(0x80 | (point & 0x3f));
    }
  }

  #reserve(count: number): number {
    const at = this.#length;
    const needed = at + count;
    if (needed > this.#bytes.length) this.#grow(needed);
    this.#length = needed;
    return at;
  }

  /** Reserves some space after a large value, because otherwise the next field would copy it again. */
  #grow(needed: number): void {
    const bytes = new Uint8Array(Math.max(needed + initialCapacityBytes, this.#bytes.length * 2));
    bytes.set(this.#bytes);
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}

function varintBytes(value: number): number {
  let count = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) count++;
  return count;
}
