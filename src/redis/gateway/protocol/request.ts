import {
  allocate,
  type Bytes,
  bytesIn,
  copyPart,
  emptyBytes,
  type Key,
  keyIn,
  textOfBytes,
} from '../../../foundation/base/index.ts';
import { textBytesMax, wordBytesMax } from '../limits.ts';

/**
 * The arguments of one request, beginning with the command name. They point into bytes that are valid only until the
 * next request is parsed, so anything that is kept must be copied.
 */
export class Request {
  #bytes: Bytes = emptyBytes;
  /** Start and end of each argument. */
  #spans: readonly number[] = [];
  /** A pipeline often repeats its command. The same string need not be built and hashed again. */
  #lastName = '';

  /** @internal */
  fill(bytes: Bytes, spans: readonly number[]): void {
    this.#bytes = bytes;
    this.#spans = spans;
  }

  get count(): number {
    return this.#spans.length >>> 1;
  }

  from(first: number): Request {
    const part = new Request();
    part.fill(this.#bytes, this.#spans.slice(2 * first));
    return part;
  }

  /** Total size of all arguments in bytes. */
  get size(): number {
    let size = 0;
    for (let i = 0; i < this.#spans.length; i += 2) size += this.#spans[i + 1]! - this.#spans[i]!;
    return size;
  }

  /** Size of the longest argument in bytes. */
  get longest(): number {
    let longest = 0;
    for (let i = 0; i < this.#spans.length; i += 2) {
      longest = Math.max(longest, this.#spans[i + 1]! - this.#spans[i]!);
    }
    return longest;
  }

  /** An argument, without copying a long one. */
  view(index: number): Bytes {
    return bytesIn(this.#bytes, this.#spans[2 * index]!, this.#spans[2 * index + 1]!);
  }

  copy(index: number): Bytes {
    const from = this.#spans[2 * index]!;
    const copy = allocate(this.#spans[2 * index + 1]! - from);
    copyPart(this.#bytes, from, copy.length, copy, 0);
    return copy;
  }

  key(index: number): Key {
    return keyIn(this.#bytes, this.#spans[2 * index]!, this.#spans[2 * index + 1]!);
  }

  /** The start of an argument, with a note about the rest. */
  excerpt(index: number, bytesMax: number): Key {
    const from = this.#spans[2 * index]!;
    const rest = this.#spans[2 * index + 1]! - from - bytesMax;
    return excerptOf(keyIn(this.#bytes, from, from + bytesMax + Math.min(0, rest)), rest);
  }

  keys(first: number): Key[] {
    const keys: Key[] = [];
    for (let i = first; i < this.count; i++) keys.push(this.key(i));
    return keys;
  }

  /** A decimal number or an address. Empty if the argument is too long to be one. */
  text(index: number): string {
    const view = this.view(index);
    return view.length > textBytesMax ? '' : textOfBytes(view);
  }

  /**
   * An argument in lower case, for command names and options. Only A to Z change. Empty if the argument is too long to
   * be one: options are often looked for in places where a client may have put a value of megabytes.
   */
  word(index: number): string {
    const from = this.#spans[2 * index]!;
    const to = this.#spans[2 * index + 1]!;
    if (to - from > wordBytesMax) return '';
    if (index === 0 && this.#spells(from, to, this.#lastName)) return this.#lastName;

    let word = '';
    for (let i = from; i < to; i++) word += String.fromCharCode(lowerCase(this.#bytes[i]!));
    if (index === 0) this.#lastName = word;
    return word;
  }

  #spells(from: number, to: number, word: string): boolean {
    if (to - from !== word.length) return false;
    for (let i = 0; i < word.length; i++) if (lowerCase(this.#bytes[from + i]!) !== word.charCodeAt(i)) return false;
    return true;
  }
}

export function excerptOf(start: Key, restBytes: number): Key {
  return restBytes <= 0 ? start : `${start}... (${restBytes} more bytes)`;
}

function lowerCase(code: number): number {
  return code >= 0x41 && code <= 0x5a ? code + 0x20 : code;
}
