import type { Bytes } from '../../../foundation/base/index.ts';
import { parseInteger } from '../../../store/command/index.ts';
import { argumentBytesMax, argumentsMax, lineBytesMax } from '../limits.ts';
import { splitLine } from './inlineRequest.ts';
import { Request } from './request.ts';

const star = 0x2a;
const dollar = 0x24;
const zero = 0x30;
const carriageReturn = 0x0d;
const lineFeed = 0x0a;
const notYet = -1;
const tooLong = -2;
const keptBufferBytesMax = 64 * 1024;
const noBytes: Bytes = new Uint8Array(0);
const spareBufferBytesMax = 16 * 1024 * 1024;
const noSpans: readonly number[] = [];

/** A large buffer that a parser has given up. Without it each large request would grow a new one step by step. */
let spareBuffer = noBytes;

/**
 * The result of parsing: a request, undefined while it is incomplete, or a protocol error, after which nothing follows.
 */
export type Parsed = Request | undefined | { readonly error: string };

/**
 * Parses requests from the bytes of a client, however they are split into chunks. It accepts RESP arrays of bulk
 * strings and inline lines. Memory grows with the bytes received, never with an announced length, and no byte is parsed
 * twice because a chunk ended in the middle.
 */
export class RequestParser {
  /** The chunk that is being handled, or the parser's own buffer. */
  #bytes: Bytes = noBytes;
  #isOwn = true;
  /** Where the current request begins, where parsing stands, and where the bytes end. */
  #start = 0;
  #at = 0;
  #end = 0;
  #argumentsLeft = 0;
  /** The length of the next argument, or -1 before it is known. */
  #length = -1;
  #spans: number[] = [];
  /** Where the last request began, as long as its bytes are still here. */
  #lastStart = -1;
  readonly #request = new Request();

  /** Bytes that are not parsed yet. */
  get waitingBytes(): number {
    return this.#end - this.#start;
  }

  /** Adds a chunk, which stays valid until `release`. */
  add(chunk: Bytes): void {
    if (this.#start === this.#end) {
      this.#bytes = chunk;
      this.#lastStart = -1;
      this.#isOwn = false;
      this.#start = 0;
      this.#at = 0;
      this.#end = chunk.length;
      return;
    }

    if (!this.#isOwn) this.release();
    this.#reserve(chunk.length);
    (this.#bytes as Uint8Array).set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** The next request, valid until the next call or `release`. */
  next(): Parsed {
    for (;;) {
      if (this.#argumentsLeft > 0) return this.#nextArguments();
      if (this.#at >= this.#end) return undefined;
      const isArray = this.#bytes[this.#at] === star;
      const found = isArray ? this.#beginArray() : this.#line();
      if (found !== 'nothing') return found;
    }
  }

  /**
   * Skips complete requests that begin like the last one, so they have the same command and number of arguments. Stops
   * when no more than `waitingBytes` are left, after `countMax` requests, or at an unusual one. Returns the number
   * skipped.
   */
  skipAlike(waitingBytes: number, countMax: number): number {
    const from = this.#lastStart;
    if (from < 0 || this.#bytes[from] !== star || this.#argumentsLeft > 0) return 0;

    const headLength = this.#spans[1]! + 2 - from;
    const restCount = this.#spans.length / 2 - 1;
    let count = 0;
    while (count < countMax && this.#end - this.#start > waitingBytes) {
      const end = this.#endAlike(from, headLength, restCount);
      if (end < 0) break;
      this.#start = end;
      count++;
    }

    this.#at = this.#start;
    return count;
  }

  /** The chunk is no longer valid, so its rest is copied. */
  release(): void {
    if (this.#start === this.#end) {
      this.#forget();
      return;
    }

    if (this.#isOwn) return;

    const rest = this.#bytes.slice(this.#start, this.#end);
    this.#move(rest);
    this.#isOwn = true;
  }

  /** Where the next request ends, if it has the same head and `restCount` more arguments. Otherwise -1. */
  #endAlike(from: number, headLength: number, restCount: number): number {
    const bytes = this.#bytes;
    let at = this.#start + headLength;
    if (at > this.#end) return -1;

    for (let i = 0; i < headLength; i++) if (bytes[from + i] !== bytes[this.#start + i]) return -1;
    for (let i = 0; i < restCount; i++) {
      // A length of up to five digits. Longer ones take the normal path.
      if (at + 7 > this.#end || bytes[at] !== dollar || bytes[at + 1]! <= zero) return -1;

      let length = 0;
      const digitsEnd = at + 6;
      for (at++; at < digitsEnd && bytes[at] !== carriageReturn; at++) {
        const digit = bytes[at]! - zero;
        if (digit < 0 || digit > 9) return -1;
        length = 10 * length + digit;
      }

      if (bytes[at] !== carriageReturn) return -1;

      at += length + 4;
      if (at > this.#end) return -1;
    }

    return at;
  }

  /** An empty request (`*0`) is ignored: 'nothing'. */
  #beginArray(): Parsed | 'nothing' {
    const end = this.#lineEnd();
    if (end === tooLong) return failed('too big mbulk count string');
    if (end < 0) return undefined;

    const count = this.#announced(end);
    if (count === undefined || count > argumentsMax) return failed('invalid multibulk length');

    this.#at = end + 2;
    if (count <= 0) {
      this.#start = this.#at;
      return 'nothing';
    }

    this.#argumentsLeft = count;
    this.#spans = [];
    return this.#nextArguments();
  }

  #nextArguments(): Parsed {
    while (this.#argumentsLeft > 0) {
      if (this.#length < 0) {
        const end = this.#lineEnd();
        if (end === tooLong) return failed('too big bulk count string');
        if (end < 0) return undefined;
        if (this.#bytes[this.#at] !== dollar) {
          return failed(`expected '$', got '${String.fromCharCode(this.#bytes[this.#at]!)}'`);
        }

        const length = this.#announced(end);
        if (length === undefined || length < 0 || length > argumentBytesMax) return failed('invalid bulk length');

        this.#length = length;
        this.#at = end + 2;
      }

      if (this.#end - this.#at < this.#length + 2) return undefined;

      this.#spans.push(this.#at, this.#at + this.#length);
      this.#at += this.#length + 2;
      this.#length = -1;
      this.#argumentsLeft--;
    }
    return this.#finish(this.#bytes, this.#spans);
  }

  #line(): Parsed | 'nothing' {
    const end = this.#find(lineFeed);
    if (end === tooLong) return failed('too big inline request');
    if (end < 0) return undefined;

    const hasReturn = end > this.#at && this.#bytes[end - 1] === carriageReturn;
    const line = splitLine(this.#bytes.subarray(this.#at, hasReturn ? end - 1 : end));
    this.#at = end + 1;
    if (line === undefined) return failed('unbalanced quotes in request');

    if (line.spans.length === 0) {
      this.#start = this.#at;
      return 'nothing';
    }

    return this.#finish(line.bytes, line.spans);
  }

  #finish(bytes: Bytes, spans: readonly number[]): Request {
    this.#lastStart = this.#start;
    this.#start = this.#at;
    this.#request.fill(bytes, spans);
    return this.#request;
  }

  /** Where the current line ends (at its CR), if its LF has arrived too. */
  #lineEnd(): number {
    // Nearly all lines hold a short length. Checking a few bytes is cheaper than a search.
    for (let at = this.#at; at < this.#at + 5 && at + 1 < this.#end; at++) {
      if (this.#bytes[at] === carriageReturn) return at;
    }
    const end = this.#find(carriageReturn);
    return end >= 0 && end + 1 >= this.#end ? notYet : end;
  }

  /** The next position of a byte, `notYet`, or `tooLong` if the line is longer than allowed. */
  #find(byte: number): number {
    const found = this.#bytes.subarray(0, this.#end).indexOf(byte, this.#at);
    const isThere = found >= 0;
    if ((isThere ? found : this.#end) - this.#at > lineBytesMax) return tooLong;
    return isThere ? found : notYet;
  }

  /** The number between the first character of the line and its end, parsed strictly, as a length must be. */
  #announced(end: number): number | undefined {
    const digits = end - this.#at - 1;
    if (digits === 1 || (digits > 1 && digits < 4 && this.#bytes[this.#at + 1]! > zero)) {
      let value = 0;
      for (let at = this.#at + 1; at < end; at++) {
        const digit = this.#bytes[at]! - zero;
        if (digit < 0 || digit > 9) return undefined;
        value = 10 * value + digit;
      }
      return value;
    }
    const value = parseInteger(this.#bytes.subarray(this.#at + 1, end));
    return typeof value === 'number' ? value : undefined;
  }

  /** Makes room for `count` bytes after the end, in a buffer that the parser owns. */
  #reserve(count: number): void {
    const needed = this.#end - this.#start + count;
    if (this.#end + count <= this.#bytes.length) return;
    if (2 * needed <= this.#bytes.length) {
      (this.#bytes as Uint8Array).copyWithin(0, this.#start, this.#end);
      this.#move(this.#bytes);
      return;
    }

    const grown = bufferOf(Math.min(2 * needed, needed + argumentBytesMax));
    grown.set(this.#bytes.subarray(this.#start, this.#end));
    this.#move(grown);
  }

  /** Continues in `bytes`, where the current request now begins at 0. */
  #move(bytes: Bytes): void {
    const by = this.#start;
    for (let i = 0; i < this.#spans.length; i++) this.#spans[i]! -= by;
    this.#end -= by;
    this.#at -= by;
    this.#start = 0;
    this.#lastStart = -1;
    this.#bytes = bytes;
  }

  #forget(): void {
    this.#lastStart = -1;
    this.#start = 0;
    this.#at = 0;
    this.#end = 0;

    const isLarge = this.#bytes.length > keptBufferBytesMax;
    if (this.#isOwn && isLarge && this.#bytes.length <= spareBufferBytesMax) spareBuffer = this.#bytes;
    if (!this.#isOwn || isLarge) this.#bytes = noBytes;
    this.#isOwn = true;
    // Otherwise an idle connection would keep the bytes of its last request.
    this.#request.fill(noBytes, noSpans);
  }
}

/** The buffer may contain old requests. It is not much longer, because only received bytes count towards limits. */
function bufferOf(length: number): Uint8Array {
  const fits = length <= spareBuffer.length && spareBuffer.length <= 3 * length;
  if (!fits) return new Uint8Array(length);

  const buffer = spareBuffer;
  spareBuffer = noBytes;
  return buffer;
}

function failed(what: string): { readonly error: string } {
  return { error: `Protocol error: ${what}` };
}
