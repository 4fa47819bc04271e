import { allocate, charge } from './run.ts';
import type { Value } from './values.ts';

/** Up to this many keys are searched one by one, which saves the `Map`. */
const linearKeysMax = 8;
/** V8 hashes longer strings by their length alone, so such keys all collide. */
const hashedBytesMax = 16383;
/** Memory of one value in the array part and in the hash part, with the spare room of their containers. */
const slotBytes = 16;
const entryBytes = 128;
/** Shared by all tables without a hash part, and never written. */
const noEntries: Value[] = [];

function ceilLog2(count: number): number {
  return 32 - Math.clz32(count - 1);
}

function capacityFor(count: number): number {
  return count === 0 ? 0 : 1 << ceilLog2(count);
}

function isIndex(key: Value): key is number {
  return typeof key === 'number' && (key | 0) === key && key > 0;
}

/**
 * A Lua table. The sizes of its array part and its hash part follow the rules of Lua 5.1, because the length of a
 * table with gaps depends on them. The hash part keeps the order of insertion.
 */
export class Table {
  /** The values of the keys 1 to `array.length`, with nil for absent ones. */
  readonly array: Value[];
  metatable: Table | undefined = undefined;
  isReadonly = false;
  /** A removed entry keeps its key until the next rehash, so that `next` can continue from it. */
  private keys = noEntries;
  private values = noEntries;
  private slots: Map<Value, number> | undefined = undefined;
  private capacity: number;

  constructor(array: Value[] = [], hashKeys = 0) {
    allocate(128 + slotBytes * array.length);
    this.array = array;
    this.capacity = capacityFor(hashKeys);
  }

  get(key: Value): Value {
    if (isIndex(key) && key <= this.array.length) return this.array[key - 1];
    const slot = this.slotOf(key);
    return slot < 0 ? undefined : this.values[slot];
  }

  /** Sets without any check. `key` is neither nil nor NaN. */
  set(key: Value, value: Value): void {
    if (isIndex(key) && key <= this.array.length) {
      this.array[key - 1] = value;
      return;
    }
    const slot = this.slotOf(key);
    if (slot >= 0) this.values[slot] = value;
    else if (this.keys.length >= this.capacity) {
      this.rehash(key);
      this.set(key, value);
    } else if (value !== undefined) {
      allocate(entryBytes);
      this.append(key, value);
    }
  }

  /** Returns the result of `#`. */
  length(): number {
    let low = 0;
    let high = this.array.length;
    if (high === 0 || this.array[high - 1] !== undefined) {
      if (this.keys.length === 0) return high;
      for (low = high++; this.get(high) !== undefined; high *= 2) {
        low = high;
        if (high >= 2 ** 30) return this.firstGap() - 1;
      }
    }

    charge(4);
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (this.get(middle) === undefined) high = middle;
      else low = middle;
    }

    return low;
  }

  /** Returns the position after `key` for `seek`, or -1 if the table never had the key. */
  positionAfter(key: Value): number {
    if (key === undefined) return 0;
    if (isIndex(key) && key <= this.array.length) return key;
    const slot = this.slotOf(key);
    return slot < 0 ? -1 : this.array.length + slot + 1;
  }

  /** Returns the first position of an entry at or after `from`, or -1. */
  seek(from: number): number {
    const end = this.array.length + this.keys.length;
    let position = from;
    while (position < end && this.valueAt(position) === undefined) position++;
    charge(2 + position - from);
    return position < end ? position : -1;
  }

  keyAt(position: number): Value {
    return position < this.array.length ? position + 1 : this.keys[position - this.array.length];
  }

  valueAt(position: number): Value {
    return position < this.array.length ? this.array[position] : this.values[position - this.array.length];
  }

  forEach(visit: (key: Value, value: Value) => void): void {
    for (let at = this.seek(0); at >= 0; at = this.seek(at + 1)) visit(this.keyAt(at), this.valueAt(at));
  }

  /** Enlarges the array part to `size`, and moves the keys that now belong there. */
  reserve(size: number): void {
    if (size > this.array.length) this.resize(size);
  }

  private firstGap(): number {
    let index = 1;
    for (; this.get(index) !== undefined; index++) charge(1);
    return index;
  }

  private slotOf(key: Value): number {
    const { keys } = this;
    if (keys.length === 0) return -1;

    if (typeof key !== 'string') charge(8);
    else if (key.length > 64) charge((key.length >> 4) * (key.length > hashedBytesMax ? keys.length : 1));
    if (this.slots !== undefined) return this.slots.get(key) ?? -1;

    for (let slot = 0; slot < keys.length; slot++) if (keys[slot] === key) return slot;
    return -1;
  }

  private append(key: Value, value: Value): void {
    if (this.keys === noEntries) {
      this.keys = [key];
      this.values = [value];
      return;
    }

    this.slots?.set(key, this.keys.length);
    this.keys.push(key);
    this.values.push(value);
    if (this.slots === undefined && this.keys.length > linearKeysMax) {
      this.slots = new Map(this.keys.map((one, slot) => [one, slot]));
    }
  }

  /** Makes room for `newKey`. The array part becomes the largest power of two that is more than half full. */
  private rehash(newKey: Value): void {
    if (!isIndex(newKey) && this.isRecord()) {
      charge(30 + 2 * this.keys.length);
      this.capacity = capacityFor(this.keys.length + 1);
      return;
    }

    const countByLog: number[] = [];
    let total = 0;
    const count = (key: Value): void => {
      total++;
      if (!isIndex(key)) return;
      const log = ceilLog2(key);
      while (countByLog.length <= log) countByLog.push(0);
      countByLog[log]!++;
    };

    charge(30);
    const { array, keys, values } = this;
    for (let at = 0; at < array.length; at++, charge(1)) if (array[at] !== undefined) count(at + 1);
    for (let slot = 0; slot < keys.length; slot++, charge(1)) if (values[slot] !== undefined) count(keys[slot]);
    count(newKey);

    let size = 0;
    let inArray = 0;
    for (let log = 0, sum = 0; log < countByLog.length; log++) {
      sum += countByLog[log]!;
      if (2 * sum <= (1 << log) >>> 0) continue;
      size = 1 << log;
      inArray = sum;
    }

    this.capacity = capacityFor(total - inArray);
    this.resize(size);
  }

  /** Whether it has neither an index nor a removed entry, so that a rehash moves nothing. */
  private isRecord(): boolean {
    return this.array.length === 0 && !this.keys.some(isIndex) && !this.values.includes(undefined);
  }

  private resize(size: number): void {
    const { array, keys, values } = this;
    allocate(slotBytes * Math.max(size - array.length, 0));
    for (; array.length < size; charge(1)) array.push(undefined);

    const cut = array.length > size ? array.splice(size) : noEntries;
    charge(keys.length);

    const stays = (key: Value, slot: number): boolean => values[slot] !== undefined && !(isIndex(key) && key <= size);
    if (cut.length === 0 && keys.every(stays)) return;

    this.keys = this.values = noEntries;
    this.slots = undefined;

    const move = (key: Value, value: Value): void => {
      if (value === undefined) return;
      charge(16);
      if (isIndex(key) && key <= size) array[key - 1] = value;
      else if (this.slotOf(key) < 0) this.append(key, value);
    };

    for (let offset = 0; offset < cut.length; offset++) move(size + offset + 1, cut[offset]);
    for (let slot = 0; slot < keys.length; slot++) move(keys[slot], values[slot]);
  }
}

/** Returns a table with the given fields. */
export function tableOf(fields: Readonly<Record<string, Value>>): Table {
  const entries = Object.entries(fields);
  const table = new Table([], entries.length);
  for (const [key, value] of entries) table.set(key, value);
  return table;
}

/** Returns a table that all runs can share, because no script can change it. */
export function readonlyTableOf(fields: Readonly<Record<string, Value>>): Table {
  const table = tableOf(fields);
  table.isReadonly = true;
  return table;
}
