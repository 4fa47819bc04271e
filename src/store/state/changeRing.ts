import { type Bytes, type Key, SlabAllocator } from '../../foundation/base/index.ts';
import type { ChangePosition, ChangeRow } from '../command/index.ts';
import type { Cause } from './commands/causes.ts';
import { type Item, noExpiry } from './item.ts';
import { rowOverheadBytes } from './limits.ts';

export type ChangeKind = ChangeRow['kind'];

export interface Change extends ChangePosition {
  readonly kind: ChangeKind;
  readonly key: Key;
  readonly version: number;
  /** The new value of the key. For a lock, its holder. */
  readonly item: Item | undefined;
  readonly cause: Cause;
  /** The key did not exist before. */
  readonly isNew: boolean;
}

/** The places of the numbers and of the references that belong to one change. */
const numberAt = {
  index: 0,
  offset: 1,
  version: 2,
  expiresAtMs: 3,
  size: 4,
  isNew: 5,
  valueAt: 6,
  valueEnd: 7,
} as const;
const referenceAt = { kind: 0, key: 1, cause: 2, bytes: 3 } as const;
const numbersEach = 8;
const referencesEach = 4;
const capacityMin = 4;

/**
 * A queue of changes, addressed by their distance `at` from the oldest one. It stores them in two flat arrays: as
 * objects, thousands of changes would survive each collection of the young generation, at a tenth of the cost of a put.
 */
export class ChangeRing {
  #numbers = new Float64Array(0);
  #references: (string | Bytes | undefined)[] = [];
  /** A power of two, or zero. */
  #capacity = 0;
  #first = 0;
  readonly slabs = new SlabAllocator();
  length = 0;
  /** The sum of `sizeAt` over all changes. */
  bytes = 0;

  /** Appends a change. Short values are copied, so that they do not keep their neighbours in memory. */
  push({ index, offset, kind, key, version, item, cause, isNew }: Change): void {
    const place = this.#append(key.length + (item?.rowLength ?? 0) + rowOverheadBytes);
    const value = item?.valueKeptIn(this.slabs);
    const numbers = this.#numbers;
    const references = this.#references;
    const n = place * numbersEach;
    const r = place * referencesEach;
    numbers[n + numberAt.index] = index;
    numbers[n + numberAt.offset] = offset;
    numbers[n + numberAt.version] = version;
    numbers[n + numberAt.expiresAtMs] = item?.expiresAtMs ?? noExpiry;
    numbers[n + numberAt.isNew] = isNew ? 1 : 0;
    numbers[n + numberAt.valueAt] = value?.at ?? 0;
    numbers[n + numberAt.valueEnd] = value?.end ?? 0;
    references[r + referenceAt.kind] = kind;
    references[r + referenceAt.key] = key;
    references[r + referenceAt.cause] = cause;
    references[r + referenceAt.bytes] = value?.bytes;
  }

  /** Appends a change of another queue. Both share its value. */
  pushFrom(other: ChangeRing, at: number): void {
    const place = this.#append(other.sizeAt(at));
    other.#copy(at, this.#numbers, this.#references, place);
  }

  /** Removes the oldest change. */
  shift(): void {
    this.bytes -= this.sizeAt(0);
    const r = this.#first * referencesEach;
    this.#references[r + referenceAt.key] = undefined;
    this.#references[r + referenceAt.bytes] = undefined;
    this.#first = this.#placeOf(1);
    this.length--;
    if (this.#capacity > capacityMin && this.length <= this.#capacity / 4) this.#resize(this.#capacity / 2);
  }

  positionAt(at: number): ChangePosition {
    return { index: this.#number(at, numberAt.index), offset: this.#number(at, numberAt.offset) };
  }

  kindAt(at: number): ChangeKind {
    return this.#reference(at, referenceAt.kind) as ChangeKind;
  }

  keyAt(at: number): Key {
    return this.#reference(at, referenceAt.key) as Key;
  }

  causeAt(at: number): Cause {
    return this.#reference(at, referenceAt.cause) as Cause;
  }

  isNewAt(at: number): boolean {
    return this.#number(at, numberAt.isNew) === 1;
  }

  /** The memory that a change counts for, in bytes. */
  sizeAt(at: number): number {
    return this.#number(at, numberAt.size);
  }

  rowAt(at: number): ChangeRow {
    const { index, offset } = this.positionAt(at);
    const kind = this.kindAt(at);
    const key = this.keyAt(at);
    const version = this.#number(at, numberAt.version);
    const bytes = kind === 'put' || kind === 'lock' ? (this.#reference(at, referenceAt.bytes) as Bytes) : undefined;
    const value = bytes?.subarray(this.#number(at, numberAt.valueAt), this.#number(at, numberAt.valueEnd));
    const expiry = this.#number(at, numberAt.expiresAtMs);
    return { index, offset, kind, key, version, value, expiresAtMs: expiry === noExpiry ? undefined : expiry };
  }

  #placeOf(at: number): number {
    return (this.#first + at) & (this.#capacity - 1);
  }

  #number(at: number, field: number): number {
    return this.#numbers[this.#placeOf(at) * numbersEach + field]!;
  }

  #reference(at: number, field: number): string | Bytes | undefined {
    return this.#references[this.#placeOf(at) * referencesEach + field];
  }

  /** Makes room for a change of this size, and returns its place. */
  #append(size: number): number {
    if (this.length === this.#capacity) this.#resize(Math.max(capacityMin, 2 * this.#capacity));
    const place = this.#placeOf(this.length++);
    this.#numbers[place * numbersEach + numberAt.size] = size;
    this.bytes += size;
    return place;
  }

  #copy(at: number, numbers: Float64Array, references: unknown[], place: number): void {
    for (let i = 0; i < numbersEach; i++) numbers[place * numbersEach + i] = this.#number(at, i);
    for (let i = 0; i < referencesEach; i++) references[place * referencesEach + i] = this.#reference(at, i);
  }

  #resize(capacity: number): void {
    const numbers = new Float64Array(capacity * numbersEach);
    const references = new Array<string | Bytes | undefined>(capacity * referencesEach).fill(undefined);
    for (let at = 0; at < this.length; at++) this.#copy(at, numbers, references, at);
    this.#numbers = numbers;
    this.#references = references;
    this.#capacity = capacity;
    this.#first = 0;
  }
}
