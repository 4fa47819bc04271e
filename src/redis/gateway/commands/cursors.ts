import type { Key } from '../../../foundation/base/index.ts';
import type { Entropy } from '../../../foundation/world/index.ts';
import { cursorBytesMax, cursorsMax } from '../limits.ts';

/** Cursors per random number, so that two positions never share a cursor. */
const numbersPerDraw = 0x1_0000;

/**
 * The positions of scans in progress. Clients expect a cursor to be a number, so a number stands for the key to
 * continue from. If there are too many, the oldest are removed.
 */
export class Cursors {
  readonly #positions = new Map<number, Key>();
  readonly #entropy: Entropy;
  #count = 0;
  #bytes = 0;

  constructor(entropy: Entropy) {
    this.#entropy = entropy;
  }

  /**
   * Returns a cursor for a position. It is partly random, so that a cursor of another peer is very unlikely to be valid
   * here.
   */
  keep(position: Key): number {
    const cursor = (this.#entropy.u32() + 1) * numbersPerDraw + (this.#count++ % numbersPerDraw);
    this.#positions.set(cursor, position);
    this.#bytes += position.length;

    for (const [oldest, { length }] of this.#positions) {
      if (this.#positions.size <= cursorsMax && this.#bytes <= cursorBytesMax) break;

      this.#positions.delete(oldest);
      this.#bytes -= length;
    }

    return cursor;
  }

  /** The position, as long as it is remembered. A client may use a cursor twice. */
  get(cursor: number): Key | undefined {
    return this.#positions.get(cursor);
  }
}
