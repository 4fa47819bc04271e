import { type Key, type Range, SortedMap } from '../../../foundation/base/index.ts';
import { rememberedGapsMax } from '../limits.ts';

/** Sorts after every key, because keys have no characters above 0xff. */
const endOfKeys = '\u0100';

/**
 * Ranges of a table that contain no key, as found by earlier reads that had to skip removed rows. Without them, taking
 * the first key again and again, as from a queue, would skip a growing number of removed rows each time. They are kept
 * in memory only, and may be incomplete.
 */
export class DeletedRanges {
  /** The end of each range, by its start. Ranges neither overlap nor touch. */
  readonly #ends = new SortedMap<Key>();

  /**
   * A range without the empty part at its start, or at its end if read in descending order. Undefined if nothing is
   * left.
   */
  behind(range: Range, isDown: boolean): Range | undefined {
    if (this.#ends.size === 0) return range;

    const { from, to } = range;
    const [gap] = this.#ends.entriesDown('', isDown ? to : `${from}\0`);
    const [begin, end] = gap ?? ['', ''];
    const isWithin = isDown ? end >= (to ?? endOfKeys) : end > from;
    if (!isWithin) return range;
    if (begin <= from && end >= (to ?? endOfKeys)) return undefined;
    return isDown ? { from, to: begin } : { from: end, to };
  }

  /** There is no key from `from` (included) to `to` (excluded). */
  found(from: Key, to: Key | undefined): void {
    let end = to ?? endOfKeys;
    if (from >= end) return;

    for (;;) {
      const other = this.#ends.floor(end);
      if (other === undefined || other[1] < from) break;
      if (other[1] > end) end = other[1];
      if (other[0] <= from) return this.#ends.set(other[0], end);

      this.#ends.delete(other[0]);
    }

    if (this.#ends.size >= rememberedGapsMax) this.#ends.clear();
    this.#ends.set(from, end);
  }

  onInsert(key: Key): void {
    if (this.#ends.size === 0) return;

    const gap = this.#ends.floor(key);
    if (gap === undefined || gap[1] <= key) return;

    const [begin, end] = gap;
    if (begin < key) this.#ends.set(begin, key);
    else this.#ends.delete(begin);
    if (`${key}\0` < end) this.#ends.set(`${key}\0`, end);
    if (this.#ends.size > rememberedGapsMax) this.#ends.clear();
  }

  /** A key was removed. If it had divided an empty range in two, they are joined again. */
  onDelete(key: Key): void {
    if (this.#ends.size === 0) return;
    const after = `${key}\0`;
    const gap = this.#ends.floor(after);
    if (gap !== undefined && gap[1] >= key) this.found(key, after);
  }

  forget(): void {
    if (this.#ends.size > 0) this.#ends.clear();
  }
}
