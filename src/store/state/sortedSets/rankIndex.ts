import type { Bytes, Key, Range } from '../../../foundation/base/index.ts';
import { behindScore, scoreLength } from '../../command/index.ts';
import type { Collection } from '../collections/collection.ts';
import { elementOf, rowOfName } from '../collections/namedRows.ts';
import { inlineNameBytesMax } from '../limits.ts';
import { CountedTree } from './countedTree.ts';
import type { Ranks, SortKey } from './member.ts';

/** A longer sort key is cut to this length in the tree, and followed by the key of its member's digest row. */
const cutLength = scoreLength + inlineNameBytesMax;

/** The members of a sorted set by rank. A long name is read only if its beginning does not decide a comparison. */
export class RankIndex {
  readonly #rows: Collection;
  #tree: CountedTree;

  constructor(rows: Collection) {
    this.#rows = rows;
    this.#tree = new CountedTree(rows, rows.first);
  }

  get size(): number {
    return this.#tree.size;
  }

  /** The number of members that sort before the bound. */
  rankOf(bound: SortKey): number {
    const cutBound = bound.slice(0, cutLength);
    return this.#tree.search((key) => {
      if (key.length <= cutLength) return key < bound;
      const cutKey = key.slice(0, cutLength);
      return cutKey === cutBound ? this.#sortKeyOf(key) < bound : cutKey < cutBound;
    });
  }

  ranksOf(range: Range): Ranks {
    const from = this.rankOf(range.from);
    return { from, to: Math.max(from, range.to === undefined ? this.size : this.rankOf(range.to)) };
  }

  /** Change nothing during the iteration. */
  *sortKeys({ from, to }: Ranks, isDown: boolean): IterableIterator<SortKey> {
    for (const key of this.#tree.keys(from, to, isDown)) yield this.#sortKeyOf(key);
  }

  /** `row` is the row of the member. */
  add(sortKey: SortKey, row: Key): void {
    this.#tree.insert(this.rankOf(sortKey), [treeKeyOf(sortKey, row)]);
  }

  /** Adds members that are sorted, and above all others. */
  append(members: readonly { readonly sortKey: SortKey; readonly row: Key }[]): void {
    this.#tree.insert(
      this.size,
      members.map(({ sortKey, row }) => treeKeyOf(sortKey, row)),
    );
  }

  /** All rows of the collection were removed. */
  onCleared(): void {
    this.#tree = new CountedTree(this.#rows, 0);
  }

  /** The row of the member must still exist. */
  remove(sortKey: SortKey): void {
    const rank = this.rankOf(sortKey);
    if (rank < this.size) this.#tree.remove(rank, rank + 1);
    else this.#rows.onMissingRow();
  }

  /** Removes members together with their rows. The index must contain all members. */
  removeMembers(ranks: Ranks): void {
    if (this.#tryKeepOthers(ranks)) return;

    for (const key of this.#tree.keys(ranks.from, ranks.to))
      this.#rows.delete(rowOf(key), key.length <= cutLength ? scoreLength : undefined);
    this.#tree.remove(ranks.from, ranks.to);
  }

  /** Every change must end with this call, before the collection is closed. */
  close(): void {
    this.#tree.close();
    this.#rows.first = this.size;
  }

  /** Builds the sorted set again from the other members, if they are few. */
  #tryKeepOthers(removed: Ranks): boolean {
    const kept: Key[] = [];
    if (!this.#rows.tryKeepOnly(this.size - (removed.to - removed.from), this.#rowsOutside(removed, kept)))
      return false;

    this.onCleared();
    this.#tree.insert(0, kept);
    return true;
  }

  /** The rows of the members outside of the ranks. Their keys in the tree are added to `keys`. */
  *#rowsOutside({ from, to }: Ranks, keys: Key[]): Iterable<readonly [Key, Bytes]> {
    for (const side of [this.#tree.keys(0, from), this.#tree.keys(to, this.size)]) {
      for (const key of side) {
        const row = rowOf(key);
        const content = this.#rows.get(row);
        if (content === undefined) return this.#rows.onMissingRow();
        keys.push(key);
        yield [row, content];
      }
    }
  }

  #sortKeyOf(key: Key): SortKey {
    if (key.length <= cutLength) return key;

    const row = rowOf(key);
    const content = this.#rows.get(row);
    if (content !== undefined) return key.slice(0, scoreLength) + elementOf([row, content]).name;

    this.#rows.onMissingRow();
    return key;
  }
}

function treeKeyOf(sortKey: SortKey, row: Key): Key {
  return sortKey.length <= cutLength ? sortKey : sortKey.slice(0, cutLength) + row;
}

/** The row of the member with this key in the tree. */
function rowOf(key: Key): Key {
  return key.length <= cutLength ? rowOfName(behindScore(key)) : key.slice(cutLength);
}
