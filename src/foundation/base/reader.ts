import { type Bytes, bytesIn, textIn } from './bytes.ts';
import { latin1FromBytes } from './latin1.ts';
import type { ByteSlice } from './slab.ts';

/**
 * Thrown by a reader on malformed input. Only `Schema.parse` catches it and returns a failure. It is the only exception
 * used for control flow, because a check after every field would be too slow.
 */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

// A view of the bytes themselves would be slower: JavaScript engines create the buffer of a small array only on demand.
const eight = new Uint8Array(8);
const eightView = new DataView(eight.buffer);

/** Decodes values from untrusted bytes. Memory is allocated only for bytes that exist, not for an announced length. */
export class Reader {
  readonly #bytes: Bytes;
  #at: number;
  readonly #end: number;

  /** Reads the bytes from `at` (included) to `end` (excluded). */
  constructor(bytes: Bytes, at = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#at = at;
    this.#end = end;
  }

  get at(): number {
    return this.#at;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  u8(): number {
    return this.#bytes[this.#take(1)]!;
  }

  u16(): number {
    const at = this.#take(2);
    return this.#bytes[at]! | (this.#bytes[at + 1]! << 8);
  }

  u32(): number {
    const at = this.#take(4);
    const bytes = this.#bytes;
    return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
  }

  f64(): number {
    this.#takeEight();
    return eightView.getFloat64(0, true);
  }

  i64(): bigint {
    this.#takeEight();
    return eightView.getBigInt64(0, true);
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 8; i++) {
      const byte = this.u8();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (value > Number.MAX_SAFE_INTEGER) throw new MalformedError('an integer is above 2^53 - 1');
        return value;
      }
      scale *= 0x80;
    }
    throw new MalformedError('an integer takes more than eight bytes');
  }

  /** The next `length` bytes, usually as a view. Copy them if they must outlive the turn. */
  raw(length: number): Bytes {
    const at = this.#take(length);
    return bytesIn(this.#bytes, at, at + length);
  }

  bytes(): Bytes {
    return this.raw(this.varint());
  }

  /** Like `bytes`, but without a view, whose creation costs more than reading most values. */
  part(): ByteSlice {
    const length = this.varint();
    const at = this.#take(length);
    return { bytes: this.#bytes, at, end: at + length };
  }

  /** Skips this number of bytes and returns the offset of the first one. */
  skip(length: number): number {
    return this.#take(length);
  }

  key(): string {
    const length = this.varint();
    const at = this.#take(length);
    return latin1FromBytes(this.#bytes, at, at + length);
  }

  text(): string {
    const length = this.varint();
    const at = this.#take(length);
    return textIn(this.#bytes, at, at + length);
  }

  /** Like `text`, for a text that is probably `expected`: if it is, returns that string and allocates nothing. */
  textLike(expected: string): string {
    const start = this.#at;
    const length = this.varint();
    const at = this.#take(length);
    if (length === expected.length && this.#spells(at, expected)) return expected;
    this.#at = start;
    return this.text();
  }

  /** Whether the bytes from `at` on are this ASCII text. */
  #spells(at: number, text: string): boolean {
    for (let i = 0; i < text.length; i++) {
      const byte = this.#bytes[at + i]!;
      if (byte !== text.charCodeAt(i) || byte >= 0x80) return false;
    }
    return true;
  }

  #takeEight(): void {
    const at = this.#take(8);
    for (let i = 0; i < 8; i++) eight[i] = this.#bytes[at + i]!;
  }

  #take(count: number): number {
    const at = this.#at;
    if (count > this.#end - at) throw new MalformedError(`${count} bytes are missing at position ${at}`);
    this.#at = at + count;
    return at;
  }
}
