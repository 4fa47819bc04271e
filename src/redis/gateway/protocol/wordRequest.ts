import { allocate, type Bytes, type Key } from '../../../foundation/base/index.ts';
import { textBytesMax, wordBytesMax } from '../limits.ts';
import { excerptOf, Request } from './request.ts';

/** A request of byte strings, as a script makes it. Its keys stay the same strings, whose hashes are known already. */
export class WordRequest extends Request {
  readonly #words: readonly Key[];

  constructor(words: readonly Key[]) {
    super();
    this.#words = words;
  }

  override get count(): number {
    return this.#words.length;
  }

  override from(first: number): Request {
    return new WordRequest(this.#words.slice(first));
  }

  override get size(): number {
    let size = 0;
    for (const word of this.#words) size += word.length;
    return size;
  }

  override get longest(): number {
    return this.#words.reduce((longest, { length }) => Math.max(longest, length), 0);
  }

  override view(index: number): Bytes {
    return this.copy(index);
  }

  override copy(index: number): Bytes {
    const word = this.key(index);
    const bytes = allocate(word.length);
    for (let i = 0; i < word.length; i++) bytes[i] = word.charCodeAt(i);

    return bytes;
  }

  override key(index: number): Key {
    return this.#words[index] ?? '';
  }

  override excerpt(index: number, bytesMax: number): Key {
    return excerptOf(this.key(index).slice(0, bytesMax), this.key(index).length - bytesMax);
  }

  override text(index: number): string {
    const word = this.key(index);
    return word.length <= textBytesMax && isAscii(word) ? word : super.text(index);
  }

  override word(index: number): string {
    const word = this.key(index);
    if (word.length > wordBytesMax) return '';

    return isAscii(word) ? word.toLowerCase() : word.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  }
}

function isAscii(word: Key): boolean {
  for (let i = 0; i < word.length; i++) if (word.charCodeAt(i) > 0x7f) return false;
  return true;
}
