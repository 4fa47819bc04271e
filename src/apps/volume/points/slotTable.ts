import type { Bytes } from '../../../foundation/base/index.ts';
import { entryBytes } from './pointArea.ts';

/** A former content of an extent. It serves the points above the number of the entry before it, up to its own. */
export interface Entry {
  readonly extent: number;
  readonly number: number;
  /** The extent had only zeros, so the slot has no data. */
  readonly isZeros: boolean;
}

const none = -1;
const extentsPerPage = 64;
const firstCapacity = 1_024;

/**
 * The entries of all slots. A stored entry is two words, least byte first: the extent, and twice the number plus 1 for
 * zeros. A free slot has the number 0.
 */
export class SlotTable {
  #words = new Uint32Array(2 * firstCapacity);
  /** By slot: the next older entry of the same extent. */
  #older = new Int32Array(firstCapacity);
  /** In pages, by extent: the newest entry. */
  readonly #newest = new Map<number, Int32Array>();
  /** The slots with data, by the number of their entries. */
  readonly #dataCounts = new Map<number, number>();
  /** No slot below this one is free. */
  #firstFree = 0;
  #end = 0;
  usedCount = 0;

  /** Adds the entries of a part of the stored table. */
  load(firstSlot: number, bytes: Bytes): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

    for (let at = 0; at < bytes.length; at += entryBytes) {
      const word = view.getUint32(at + 4, true);
      if (word === 0) continue;

      const entry = { extent: view.getUint32(at, true), number: word >>> 1, isZeros: (word & 1) === 1 };
      this.add(firstSlot + at / entryBytes, entry);
    }
  }

  /** Returns the stored form of some slots. */
  encode(firstSlot: number, count: number): Bytes {
    const view = new DataView(new ArrayBuffer(count * entryBytes));
    for (let i = 0; i < 2 * count; i++) view.setUint32(4 * i, this.#words[2 * firstSlot + i] ?? 0, true);

    return new Uint8Array(view.buffer);
  }

  /** Returns the lowest free slots. They stay free until `add`. */
  freeSlots(count: number): readonly number[] {
    while (this.#numberOf(this.#firstFree) !== 0) this.#firstFree++;

    const slots: number[] = [];
    for (let slot = this.#firstFree; slots.length < count; slot++) if (this.#numberOf(slot) === 0) slots.push(slot);
    return slots;
  }

  add(slot: number, { extent, number, isZeros }: Entry): void {
    this.#growTo(slot + 1);
    this.#words[2 * slot] = extent;
    this.#words[2 * slot + 1] = 2 * number + Number(isZeros);
    this.#count(slot, 1);

    const newer = this.#oldestFrom(extent, number);
    this.#older[slot] = newer === none ? this.#newestOf(extent) : this.#older[newer]!;
    this.#link(extent, newer, slot);
  }

  remove(slot: number): void {
    const extent = this.#words[2 * slot]!;
    this.#link(extent, this.#oldestFrom(extent, this.#numberOf(slot) + 1), this.#older[slot]!);

    this.#count(slot, -1);
    this.#words.fill(0, 2 * slot, 2 * slot + 2);
    this.#firstFree = Math.min(this.#firstFree, slot);
    if (this.usedCount === 0) this.#newest.clear();
  }

  /** Returns the slot with the content that an extent had at a point; undefined if it has not changed since. */
  slotOf(extent: number, point: number): number | undefined {
    const slot = this.#oldestFrom(extent, point);

    return slot === none ? undefined : slot;
  }

  hasData(slot: number): boolean {
    return (this.#words[2 * slot + 1]! & 1) === 0;
  }

  /** Returns the extents that have changed since a point, in their order. */
  changedSince(point: number): Uint32Array {
    const isChosen = (slot: number): boolean => this.#oldestFrom(this.#words[2 * slot]!, point) === slot;

    return this.#slotsWith(isChosen)
      .map((slot) => this.#words[2 * slot]!)
      .sort();
  }

  /** Returns the slots that serve none of these points, in their order. */
  unneededBy(points: readonly number[]): Uint32Array {
    return this.#slotsWith((slot) => this.isUnneeded(slot, points));
  }

  /** False for a free slot. */
  isUnneeded(slot: number, points: readonly number[]): boolean {
    const number = this.#numberOf(slot);
    if (number === 0) return false;

    const before = this.#older[slot] === none ? 0 : this.#numberOf(this.#older[slot]!);
    return !points.some((point) => before < point && point <= number);
  }

  /** Counts the slots with data whose entries have a number from the first up to below the second. */
  dataCountIn(from: number, to: number): number {
    return [...this.#dataCounts].reduce(
      (sum, [number, count]) => (from <= number && number < to ? sum + count : sum),
      0,
    );
  }

  #slotsWith(holds: (slot: number) => boolean): Uint32Array {
    const slots = new Uint32Array(this.usedCount);
    let count = 0;
    for (let slot = 0; slot < this.#end; slot++) if (this.#numberOf(slot) !== 0 && holds(slot)) slots[count++] = slot;

    return slots.slice(0, count);
  }

  #numberOf(slot: number): number {
    return (this.#words[2 * slot + 1] ?? 0) >>> 1;
  }

  #newestOf(extent: number): number {
    return this.#newest.get(Math.floor(extent / extentsPerPage))?.[extent % extentsPerPage] ?? none;
  }

  /** Returns the oldest entry of an extent with at least this number. */
  #oldestFrom(extent: number, number: number): number {
    let found = none;
    for (let slot = this.#newestOf(extent); slot !== none && this.#numberOf(slot) >= number; slot = this.#older[slot]!)
      found = slot;

    return found;
  }

  /** Makes `slot` the entry after `newer`, or without that the newest one. */
  #link(extent: number, newer: number, slot: number): void {
    if (newer !== none) {
      this.#older[newer] = slot;
      return;
    }

    const key = Math.floor(extent / extentsPerPage);
    const page = this.#newest.get(key) ?? new Int32Array(extentsPerPage).fill(none);
    page[extent % extentsPerPage] = slot;
    this.#newest.set(key, page);
  }

  #count(slot: number, change: 1 | -1): void {
    this.usedCount += change;
    if (!this.hasData(slot)) return;

    const number = this.#numberOf(slot);
    const count = (this.#dataCounts.get(number) ?? 0) + change;
    if (count === 0) this.#dataCounts.delete(number);
    else this.#dataCounts.set(number, count);
  }

  #growTo(end: number): void {
    this.#end = Math.max(this.#end, end);
    if (end <= this.#older.length) return;

    const capacity = Math.max(end, 2 * this.#older.length);
    const words = new Uint32Array(2 * capacity);
    const older = new Int32Array(capacity);
    words.set(this.#words);
    older.set(this.#older);

    this.#words = words;
    this.#older = older;
  }
}
