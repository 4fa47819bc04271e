import { buildSecretBytesMax, maskedLengthMin } from './limits.ts';
import { TextFinder } from './textFinder.ts';

const stars = Buffer.from('***');

/** Positions in the stream. `end` is the first byte after it. */
interface Range {
  readonly start: number;
  readonly end: number;
}

/** Replaces the secrets in one stream of output (BUILD-1), and each of their lines, wherever the chunks end. */
export class SecretMask {
  readonly #finder: TextFinder;
  /** The places of secrets that are not passed on yet, in their order. They do not touch each other. */
  readonly #found: Range[] = [];
  /** The bytes from `#position` on, which may be the beginning of a secret. */
  #held = Buffer.alloc(0);
  #position = 0;

  /** Throws if the values are too large. */
  constructor(values: readonly string[]) {
    if (Buffer.byteLength(values.join('')) > buildSecretBytesMax)
      throw new Error(`the secrets of a build have at most ${buildSecretBytesMax / 1024} KB together`);

    // A program may indent the lines of a value, or change their ends.
    const texts = values.flatMap((value) => [value, ...value.split(/[\r\n]/)]).map((text) => text.trim());
    this.#finder = new TextFinder(texts.filter(({ length }) => length >= maskedLengthMin));
  }

  /** Returns the output that is safe to show now. */
  add(chunk: Buffer): Buffer {
    let end = this.#position + this.#held.length;

    for (const byte of chunk) {
      end++;
      const length = this.#finder.read(byte);
      if (length > 0) this.#cover({ start: end - length, end });
    }

    this.#held = Buffer.concat([this.#held, chunk]);
    return this.#release(end - this.#finder.openLength);
  }

  /** Returns the rest, after the last chunk. */
  end(): Buffer {
    return this.#release(this.#position + this.#held.length);
  }

  #cover({ start, end }: Range): void {
    let first = start;
    while (this.#found.length > 0 && this.#found.at(-1)!.end >= first)
      first = Math.min(first, this.#found.pop()!.start);

    this.#found.push({ start: first, end });
  }

  #release(limit: number): Buffer {
    const pieces: Buffer[] = [];
    const bytesAt = (start: number, end: number) => this.#held.subarray(start - this.#position, end - this.#position);
    let next = this.#position;

    for (const { start, end } of this.#found.filter((range) => range.start < limit)) {
      // An earlier call has passed on the stars of a range that begins before `next`.
      if (start >= next) pieces.push(bytesAt(next, start), stars);
      next = Math.max(next, Math.min(end, limit));
    }
    pieces.push(bytesAt(next, limit));

    // A range that ends at the limit may still grow.
    this.#found.splice(0, this.#found.findLastIndex(({ end }) => end < limit) + 1);
    this.#held = this.#held.subarray(limit - this.#position);
    this.#position = limit;

    return Buffer.concat(pieces);
  }
}
