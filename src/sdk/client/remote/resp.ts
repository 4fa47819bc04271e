import {
  type Bytes,
  bytesOfText,
  concatBytes,
  emptyBytes,
  keyIn,
  type Writer,
} from '../../../foundation/base/index.ts';
import { lineBytesMax, replyBytesMax } from './limits.ts';

/** A reply of the Redis protocol, as far as this client gets them. The elements of an `array` follow it. */
export type RespFrame =
  | { readonly kind: 'bulk'; readonly bytes: Bytes; readonly at: number; readonly end: number }
  | { readonly kind: LineKind; readonly text: string }
  | { readonly kind: 'foreign' };

type LineKind = 'status' | 'error' | 'integer' | 'array';

/** By the first byte of the line. */
const lineKinds: Readonly<Record<number, LineKind>> = { 43: 'status', 45: 'error', 58: 'integer', 42: 'array' };
const dollar = 0x24;
const zero = 0x30;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const foreign: RespFrame = { kind: 'foreign' };
const callHead = bytesOfText('*3\r\n$7\r\nSELFMAN\r\n$4\r\nCALL\r\n');

export function writeCall(writer: Writer, request: Bytes): void {
  writer.raw(callHead);
  writeBulk(writer, request);
}

export function writeCommand(writer: Writer, words: readonly Bytes[]): void {
  writeLine(writer, `*${words.length}`);
  for (const word of words) writeBulk(writer, word);
}

function writeBulk(writer: Writer, bytes: Bytes): void {
  writeLine(writer, `$${bytes.length}`);
  writer.raw(bytes);
  writeLine(writer, '');
}

function writeLine(writer: Writer, ascii: string): void {
  for (let i = 0; i < ascii.length; i++) writer.u8(ascii.charCodeAt(i));
  writer.u8(carriageReturn);
  writer.u8(lineFeed);
}

/** Splits a stream into replies. A long reply is copied once, however many chunks it arrives in. */
export class RespFrames {
  #bytes: Bytes = emptyBytes;
  #at = 0;
  /** Chunks after `#bytes`, kept apart until they complete a reply. */
  #chunks: Bytes[] = [];
  #missingBytes = 0;

  add(chunk: Bytes): void {
    this.#chunks.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;

    const isAlone = this.#at === this.#bytes.length && this.#chunks.length === 1;
    this.#bytes = isAlone ? chunk : concatBytes([this.#bytes.subarray(this.#at), ...this.#chunks]);
    this.#chunks = [];
    this.#at = 0;
  }

  /** Returns the next reply, or undefined until it is complete. Nothing can be read after a `foreign` one. */
  take(): RespFrame | undefined {
    const bytes = this.#bytes;
    const at = this.#at;
    if (at === bytes.length) {
      this.#bytes = emptyBytes;
      this.#at = 0;
      return undefined;
    }

    const kind = bytes[at] === dollar ? 'bulk' : lineKinds[bytes[at]!];
    if (kind === undefined) return foreign;

    const lineEnd = bytes.indexOf(lineFeed, at);
    if ((lineEnd < 0 ? bytes.length : lineEnd) - at > lineBytesMax) return foreign;
    if (lineEnd < 0) return undefined;
    if (kind === 'bulk') return this.#takeBulk(lineEnd + 1);

    this.#at = lineEnd + 1;
    return { kind, text: keyIn(bytes, at + 1, Math.max(at + 1, lineEnd - 1)) };
  }

  #takeBulk(start: number): RespFrame | undefined {
    const bytes = this.#bytes;
    let length = 0;
    for (let i = this.#at + 1; i < start - 2; i++) {
      const digit = bytes[i]! - zero;
      length = 10 * length + digit;
      if (digit < 0 || digit > 9 || length > replyBytesMax) return foreign;
    }

    const end = start + length;
    if (end + 2 > bytes.length) {
      if (this.#chunks.length === 0) this.#missingBytes = end + 2 - bytes.length;
      return undefined;
    }

    this.#at = end + 2;
    return { kind: 'bulk', bytes, at: start, end };
  }
}
