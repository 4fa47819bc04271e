import { emptyBytes, fullRange, type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import type { Collection } from '../collections/collection.ts';
import type { Ranks, SortKey } from './member.ts';
import type { RankIndex } from './rankIndex.ts';

export const orderPrefix: Key = 'o';

/**
 * The order of a sorted set before feature level 6: an empty row under the sort key of each member. Ranks are found by
 * scanning. During the conversion some members are in the rank index instead, and reads merge the two (COL-2).
 */
export class OrderRows {
  readonly #rows: Collection;
  readonly #index: RankIndex;

  constructor(rows: Collection, index: RankIndex) {
    this.#rows = rows;
    this.#index = index;
  }

  has(sortKey: SortKey): boolean {
    return this.#index.size === 0 || this.#rows.getIndex(orderPrefix, sortKey) !== undefined;
  }

  add(sortKey: SortKey): void {
    this.#rows.setIndex(orderPrefix, sortKey, undefined, emptyBytes);
  }

  remove(sortKey: SortKey): void {
    this.#rows.setIndex(orderPrefix, sortKey, emptyBytes, undefined);
  }

  /** The members that have order rows. Change nothing during the iteration. */
  *unconverted(range = fullRange, isDown = false): IterableIterator<SortKey> {
    for (const [sortKey] of this.#rows.rows(range, isDown, orderPrefix)) yield sortKey;
  }

  /** All members in a range. Change nothing during the iteration. */
  *within(range: Range, isDown: boolean): IterableIterator<SortKey> {
    const converted = this.#index.sortKeys(this.#index.ranksOf(range), isDown);
    let next = converted.next();
    for (const sortKey of this.unconverted(range, isDown)) {
      for (; !next.done && next.value < sortKey !== isDown; next = converted.next()) yield next.value;
      yield sortKey;
    }
    for (; !next.done; next = converted.next()) yield next.value;
  }

  /** All members with these ranks. Scans from the closer end. */
  *ranked({ from, to }: Ranks, isDown: boolean): IterableIterator<SortKey> {
    if (from === to) return;

    const above = this.#rows.count - to;
    const scansDown = above === from ? isDown : above < from;
    const skipped = Math.min(from, above);
    const reversed: SortKey[] = [];
    let scanned = 0;

    for (const sortKey of this.within(fullRange, scansDown)) {
      if (scanned++ < skipped) continue;
      if (scansDown === isDown) yield sortKey;
      else reversed.push(sortKey);
      if (scanned === skipped + to - from) break;
    }

    yield* reversed.reverse();
  }

  /** The number of all members before this one. Scans from both ends at the same time. */
  rankOf(sortKey: SortKey): number {
    const below = this.within({ from: '', to: sortKey }, false);
    const above = this.within({ from: keyAfter(sortKey), to: undefined }, true);
    for (let scanned = 0; ; scanned++) {
      if (below.next().done) return scanned;
      if (above.next().done) return this.#rows.count - 1 - scanned;
    }
  }
}
