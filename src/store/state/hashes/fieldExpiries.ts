import { bytesOfKey, emptyBytes, fullRange, type Key } from '../../../foundation/base/index.ts';
import { expiryEntry, type Field, timeLength, timeOf } from '../../command/index.ts';
import type { Collection } from '../collections/collection.ts';
import { elementOf } from '../collections/namedRows.ts';
import { noExpiry } from '../item.ts';
import type { StateData } from '../stateData.ts';
import { byFieldPrefix, byTimePrefix, expiryInRow, expiryRowsFrom } from './expiryRows.ts';

/** The expiries of the fields of a hash, during one command. Fields are named by their rows. */
export class FieldExpiries {
  readonly #data: StateData;
  readonly #hash: Collection;
  /** The first or the last of the times in the head may be gone. */
  #areTimesOutdated = false;

  constructor(data: StateData, hash: Collection) {
    this.#data = data;
    this.#hash = hash;
  }

  /** Returns `noExpiry` for a field without one, and for a missing field. */
  of(row: Key): number {
    const value = this.#hash.expiring?.count ? this.#hash.getIndex(byFieldPrefix, row) : undefined;
    return value === undefined ? noExpiry : expiryInRow(value);
  }

  hasExpired(row: Key): boolean {
    const { expiring } = this.#hash;
    return expiring !== undefined && expiring.firstMs <= this.#data.nowMs && this.#data.hasPassed(this.of(row));
  }

  /** The fields that have expired and are not removed yet, the earliest first. Change nothing during the iteration. */
  *#expiredRows(): Iterable<Key> {
    const { expiring } = this.#hash;
    if (!expiring?.count || expiring.firstMs > this.#data.nowMs) return;

    for (const [entry] of this.#hash.rows(fullRange, false, byTimePrefix)) {
      if (!this.#data.hasPassed(timeOf(entry))) return;
      yield entry.slice(timeLength);
    }
  }

  countExpired(): number {
    let count = 0;
    for (const _ of this.#expiredRows()) count++;

    return count;
  }

  /** All fields with their expiries. Change nothing during the iteration. */
  *fields(): Iterable<Field> {
    for (const entry of this.#hash.rows(fullRange)) {
      const expiresAtMs = this.of(entry[0]);
      yield expiresAtMs === noExpiry ? elementOf(entry) : { ...elementOf(entry), expiresAtMs };
    }
  }

  /** Gives an existing field an expiry, or removes it with `noExpiry`. */
  set(name: Key, expiresAtMs: number): void {
    if (expiresAtMs !== noExpiry && this.#hash.expiring === undefined) this.#makeRoom();

    const row = this.#hash.rowOf(name);
    const oldMs = this.of(row);
    if (oldMs === expiresAtMs) return;

    if (oldMs !== noExpiry) this.#unlist(row, oldMs);
    if (expiresAtMs !== noExpiry) this.#list(row, expiresAtMs);
  }

  /** Removes a field with its expiry. */
  remove(row: Key): void {
    const oldMs = this.of(row);
    if (oldMs !== noExpiry) this.#unlist(row, oldMs);

    this.#hash.delete(row);
  }

  /** A command may treat these fields like those of any other hash afterwards. */
  removeExpiredOf(names: Iterable<Key>): void {
    for (const name of names) {
      const row = this.#hash.rowOf(name);
      if (this.hasExpired(row)) this.remove(row);
    }
  }

  /** Returns the number of removed fields. */
  removeExpired(countMax: number): number {
    const rows: Key[] = [];
    for (const row of this.#expiredRows()) {
      if (rows.length >= countMax) break;
      rows.push(row);
    }

    for (const row of rows) this.remove(row);
    return rows.length;
  }

  /** Every change must end with this call, before that of the hash. */
  close(): void {
    const hash = this.#hash;
    if (!this.#areTimesOutdated) return;

    const { count } = hash.expiring!;
    const timeAtEnd = (isDown: boolean): number => {
      const [entry] = count === 0 ? [] : hash.rows(fullRange, isDown, byTimePrefix);
      return entry === undefined ? 0 : timeOf(entry[0]);
    };
    hash.expiring = { count, firstMs: timeAtEnd(false), lastMs: timeAtEnd(true) };
  }

  /** Fields whose rows lie where those of the expiries belong get digest rows (COL-7). */
  #makeRoom(): void {
    const hash = this.#hash;
    const inTheWay = [...hash.rows({ from: expiryRowsFrom, to: undefined })];

    for (const [row] of inTheWay) hash.delete(row);
    hash.expiring = { count: 0, firstMs: 0, lastMs: 0 };
    for (const { name, value } of inTheWay.map(elementOf)) hash.put(name, value);
  }

  #list(row: Key, atMs: number): void {
    const hash = this.#hash;
    const { count, firstMs, lastMs } = hash.expiring!;

    hash.setIndex(byFieldPrefix, row, undefined, bytesOfKey(expiryEntry(atMs, '')));
    hash.setIndex(byTimePrefix, expiryEntry(atMs, row), undefined, emptyBytes);
    hash.expiring = {
      count: count + 1,
      firstMs: count === 0 ? atMs : Math.min(firstMs, atMs),
      lastMs: Math.max(lastMs, atMs),
    };
  }

  #unlist(row: Key, atMs: number): void {
    const hash = this.#hash;
    const { count, firstMs, lastMs } = hash.expiring!;

    hash.setIndex(byFieldPrefix, row, bytesOfKey(expiryEntry(atMs, '')), undefined);
    hash.setIndex(byTimePrefix, expiryEntry(atMs, row), emptyBytes, undefined);
    hash.expiring = { count: count - 1, firstMs, lastMs };
    this.#areTimesOutdated ||= atMs === firstMs || atMs === lastMs;
  }
}
