import { assert, contains, fullRange, type Key, type Range } from '../../../foundation/base/index.ts';
import { behindScore, bytesOfScore, type Selection, type Span, scoreLength } from '../../command/index.ts';
import type { Collection } from '../collections/collection.ts';
import { isDigestRow, valueIn } from '../collections/namedRows.ts';
import { bulkRemovalRowsMin, inlineNameBytesMax } from '../limits.ts';
import {
  compareMembers,
  type Member,
  memberOf,
  type Ranks,
  rangeOfNames,
  rangeOfScores,
  ranksOfPlaces,
  type SortKey,
  scoreIn,
  sortKeyOf,
} from './member.ts';
import { OrderRows } from './orderRows.ts';
import { RankIndex } from './rankIndex.ts';

/** A collection with an additional index that orders its members by score, during one command. */
export class SortedSet {
  readonly #rows: Collection;
  readonly #index: RankIndex;
  readonly #orderRows: OrderRows;

  constructor(rows: Collection) {
    this.#rows = rows;
    this.#index = new RankIndex(rows);
    this.#orderRows = new OrderRows(rows, this.#index);
  }

  get count(): number {
    return this.#rows.count;
  }

  /** Whether all members are in the rank index. */
  get isConverted(): boolean {
    return this.#index.size === this.count;
  }

  scoreOf(name: Key): number | undefined {
    const value = this.#rows.lookUp(name);
    return value && scoreIn(value);
  }

  put(name: Key, score: number): void {
    const rows = this.#rows;
    let row = rows.rowOf(name);
    this.#removeFromOrder(name, row);

    // The rank index finds a long name only in a digest row.
    if (!rows.writesLegacyRows && name.length > inlineNameBytesMax && !isDigestRow(row)) {
      rows.delete(row);
      row = rows.rowOf(name);
    }

    rows.put(name, bytesOfScore(score), row);
    if (rows.writesLegacyRows) this.#orderRows.add(sortKeyOf(name, score));
    else this.#index.add(sortKeyOf(name, score), row);
  }

  /** Adds members with distinct names to an empty sorted set. */
  fill(members: readonly Member[]): void {
    const rows = this.#rows;
    if (rows.writesLegacyRows) {
      for (const { name, score } of members) this.put(name, score);
      return;
    }

    const added = [...members].sort(compareMembers).flatMap(({ name, score }) => {
      const row = rows.rowOf(name);
      return rows.putIfAbsent(name, bytesOfScore(score), row) ? { sortKey: sortKeyOf(name, score), row } : [];
    });
    this.#index.append(added);
  }

  remove(name: Key): boolean {
    const row = this.#rows.rowOf(name);
    this.#removeFromOrder(name, row);
    return this.#rows.delete(row);
  }

  /** Returns the number of removed members. */
  removeIn(span: Span): number {
    const { count } = this;
    const ranks = this.#ranksOf(span, false);
    if (ranks !== undefined) this.#index.removeMembers(ranks);
    else if (this.#spansAll(span) && this.#rows.tryRemoveAll()) this.#index.onCleared();
    else for (const sortKey of [...this.#scan(span, false)]) this.remove(behindScore(sortKey));
    return count - this.count;
  }

  /** The selected members, in order. Change nothing during the iteration. */
  *selected({ span, isDown, skip, countMax = this.count }: Selection): Iterable<Member> {
    if (countMax === 0) return;

    const ranks = this.#ranksOf(span, isDown);
    if (ranks !== undefined) {
      const count = Math.min(countMax, ranks.to - ranks.from - skip);
      if (count <= 0) return;

      const from = isDown ? ranks.to - skip - count : ranks.from + skip;
      for (const sortKey of this.#index.sortKeys({ from, to: from + count }, isDown)) yield memberOf(sortKey);
      return;
    }

    let passed = 0;
    for (const sortKey of this.#scan(span, isDown)) {
      if (passed++ >= skip) yield memberOf(sortKey);
      if (passed >= skip + countMax) return;
    }
  }

  countIn(span: Span): number {
    const ranks = this.#ranksOf(span, false);
    if (ranks !== undefined) return ranks.to - ranks.from;

    let count = 0;
    for (const _ of this.#scan(span, false)) count++;
    return count;
  }

  /** The number of members before this one. */
  rankOf(name: Key, score: number, isDown: boolean): number {
    const rank = (this.isConverted ? this.#index : this.#orderRows).rankOf(sortKeyOf(name, score));
    return isDown ? this.count - 1 - rank : rank;
  }

  /** Moves members from order rows to the rank index. Returns the work done: a long member counts as several. */
  convert(workMax: number): number {
    assert(!this.#rows.writesLegacyRows, 'UP-3: a sorted set is converted below its feature level');
    const members: Member[] = [];
    let work = 0;
    for (const sortKey of this.#orderRows.unconverted()) {
      members.push(memberOf(sortKey));
      work += Math.ceil(sortKey.length / inlineNameBytesMax);
      if (work >= workMax) break;
    }

    for (const { name, score } of members) this.put(name, score);
    return work;
  }

  /** Every change must end with this call, before the collection is closed. */
  close(): void {
    this.#index.close();
  }

  #removeFromOrder(name: Key, row: Key): void {
    const content = this.#rows.get(row);
    if (content === undefined) return;

    const sortKey = sortKeyOf(name, scoreIn(valueIn(row, content)));
    if (!this.isConverted && !isDigestRow(row) && this.#orderRows.has(sortKey)) this.#orderRows.remove(sortKey);
    else this.#index.remove(sortKey);
  }

  /** Undefined if the members of the span must be found by a scan. */
  #ranksOf(span: Span, isDown: boolean): Ranks | undefined {
    if (!this.isConverted) return undefined;
    if (span.kind === 'places') return ranksOfPlaces(span, this.count, isDown);

    const range = span.kind === 'scores' ? rangeOfScores(span) : this.#rangeOfNames(span);
    return range && this.#index.ranksOf(range);
  }

  /** Undefined if the scores differ, so that the members are not in the order of their names. */
  #rangeOfNames(span: Span & { readonly kind: 'names' }): Range | undefined {
    const lowest = this.#edge(false)?.slice(0, scoreLength);
    const highest = this.#edge(true)?.slice(0, scoreLength);
    return lowest === highest ? rangeOfNames(span, lowest) : undefined;
  }

  #edge(isLast: boolean): SortKey | undefined {
    const [sortKey] = this.isConverted
      ? this.#index.sortKeys({ from: 0, to: this.count }, isLast)
      : this.#orderRows.within(fullRange, isLast);
    return sortKey;
  }

  *#scan(span: Span, isDown: boolean): Iterable<SortKey> {
    const order = this.#orderRows;
    if (span.kind === 'places') return yield* order.ranked(ranksOfPlaces(span, this.count, isDown), isDown);
    if (span.kind === 'scores') return yield* order.within(rangeOfScores(span), isDown);

    const names = rangeOfNames(span);
    for (const sortKey of order.within(this.#rangeOfNames(span) ?? fullRange, isDown))
      if (contains(names, behindScore(sortKey))) yield sortKey;
  }

  /** Whether a span of places or scores contains all members of a large sorted set. */
  #spansAll(span: Span): boolean {
    if (this.count < bulkRemovalRowsMin || span.kind === 'names') return false;
    if (span.kind === 'scores')
      return [this.#edge(false), this.#edge(true)].every(
        (edge) => edge !== undefined && contains(rangeOfScores(span), edge),
      );

    const { from, to } = ranksOfPlaces(span, this.count, false);
    return to - from === this.count;
  }
}
