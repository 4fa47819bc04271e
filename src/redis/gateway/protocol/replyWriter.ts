import { type Bytes, bytesOfText, Writer } from '../../../foundation/base/index.ts';
import type { Integer } from '../../../store/command/index.ts';

/** CR and LF, the lowest byte first. */
const endOfLine = 0x0a0d;
const okReply = bytesOfText('+OK\r\n');
const nilReply = bytesOfText('$-1\r\n');
const nilArrayReply = bytesOfText('*-1\r\n');
const nullReply = bytesOfText('_\r\n');
const zero = 0x30;

/** Writes replies in the RESP version that the client chose. One writer is reused for all connections. */
export class ReplyWriter {
  readonly #heard = new Writer();
  readonly #unheard = new Writer();
  /** The writer in use: one of the two above. */
  #writer = this.#heard;
  #peakBytes = 0;
  protocol: 2 | 3 = 2;
  /** The text of the last error. The reader clears it. */
  lastError: string | undefined;

  get length(): number {
    return this.#heard.length;
  }

  /**
   * Bytes rendered since the last change of `isSilent`, including suppressed ones, plus the bytes for the client before
   * it.
   */
  get renderedBytes(): number {
    return this.#heard.length + this.#unheard.length;
  }

  /** The largest size so far, which is the memory that the writer holds. */
  get peakBytes(): number {
    return Math.max(this.#peakBytes, this.#heard.length, this.#unheard.length);
  }

  reset(protocol: 2 | 3): void {
    this.#peakBytes = this.peakBytes;
    this.isSilent = false;
    this.#heard.reset();
    this.protocol = protocol;
  }

  /** While true, output is discarded because the client suppressed its replies. */
  set isSilent(isSilent: boolean) {
    if (!isSilent && this.#writer === this.#heard) return;
    this.#peakBytes = this.peakBytes;
    this.#unheard.reset();
    this.#writer = isSilent ? this.#unheard : this.#heard;
  }

  /** An exact copy of the bytes for the client. */
  take(): Bytes {
    return this.#heard.take();
  }

  /** The same for bytes that are written to the socket in this turn. */
  takeOutbound(): Bytes {
    return this.#heard.takeOutbound();
  }

  /** The same without a copy. It is valid until the next write. */
  peek(): Bytes {
    return this.#heard.peek();
  }

  raw(bytes: Bytes): void {
    this.#writer.raw(bytes);
  }

  ok(): void {
    this.#writer.raw(okReply);
  }

  simple(text: string): void {
    this.#line(0x2b, text);
  }

  /** The first word is the code of the error: `ERR` for most. */
  error(text: string): void {
    this.lastError = text;
    this.#line(0x2d, text);
  }

  integer(value: Integer): void {
    this.#writer.u8(0x3a);
    this.#integer(value);
  }

  bulk(bytes: Bytes): void {
    this.#head(0x24, bytes.length);
    this.#writer.raw(bytes);
    this.#writer.u16(endOfLine);
  }

  /** A key or an ASCII text: characters from 0 to 255, one byte each. */
  bulkKey(key: string): void {
    this.#head(0x24, key.length);
    for (let i = 0; i < key.length; i++) this.#writer.u8(key.charCodeAt(i));
    this.#writer.u16(endOfLine);
  }

  bulkText(text: string): void {
    this.bulk(bytesOfText(text));
  }

  /** A number with a fraction, given as text. */
  double(text: string): void {
    if (this.protocol === 3) this.#line(0x2c, text);
    else this.bulkKey(text);
  }

  nil(): void {
    this.#writer.raw(this.protocol === 3 ? nullReply : nilReply);
  }

  nilArray(): void {
    this.#writer.raw(this.protocol === 3 ? nullReply : nilArrayReply);
  }

  array(count: number): void {
    this.#head(0x2a, count);
  }

  /** `count` pairs of key and value follow. RESP2 has no maps, so it gets an array of both. */
  map(count: number): void {
    if (this.protocol === 3) this.#head(0x25, count);
    else this.#head(0x2a, 2 * count);
  }

  /** Data that is no reply to a request. RESP2 has no pushes, so it gets an array. */
  push(count: number): void {
    this.#head(this.protocol === 3 ? 0x3e : 0x2a, count);
  }

  set(count: number): void {
    this.#head(this.protocol === 3 ? 0x7e : 0x2a, count);
  }

  /** A text for people to read. */
  verbatim(text: string): void {
    if (this.protocol === 3) this.#verbatim(bytesOfText(`txt:${text}`));
    else this.bulkText(text);
  }

  #verbatim(bytes: Bytes): void {
    this.#head(0x3d, bytes.length);
    this.#writer.raw(bytes);
    this.#writer.u16(endOfLine);
  }

  #head(type: number, count: number): void {
    this.#writer.u8(type);
    this.#integer(count);
  }

  #integer(value: Integer): void {
    if (typeof value === 'number' && value >= 0 && value < 10) this.#writer.u8(zero + value);
    else {
      const digits = String(value);
      for (let i = 0; i < digits.length; i++) this.#writer.u8(digits.charCodeAt(i));
    }
    this.#writer.u16(endOfLine);
  }

  /** The text may quote bytes of a client. Line breaks in them must not end the reply. */
  #line(type: number, text: string): void {
    this.#writer.u8(type);
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      this.#writer.u8(code === 0x0d || code === 0x0a ? 0x20 : code);
    }
    this.#writer.u16(endOfLine);
  }
}
