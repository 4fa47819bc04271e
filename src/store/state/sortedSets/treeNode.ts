import { allocateLongLived, type Bytes, emptyBytes, type Key, keyIn } from '../../../foundation/base/index.ts';

/** The entry of a branch for one child. */
export interface Link {
  /** The first key below the child. */
  readonly key: Key;
  readonly id: number;
  /** The number of keys below the child. */
  readonly count: number;
}

const leafTag = 0;
const branchTag = 1;
const tagBytes = 1;
export const idBytes = 6;
const countBytes = 4;

/**
 * A node of a counted tree. It is read and changed as the bytes of its row, because a command needs few of its entries.
 * After a tag follow the entries: the length of a key in one byte, the key, and in a branch the id and the count.
 */
export class TreeNode {
  readonly isLeaf: boolean;
  #bytes: Bytes;
  /** Where each entry begins, and where the last one ends. */
  readonly #offsets = [tagBytes];
  #length = 0;
  /** The bytes of a stored row must not be changed in place. */
  #isShared = true;

  constructor(bytes: Bytes) {
    this.isLeaf = bytes[0] === leafTag;
    this.#bytes = bytes;
    this.#findOffsets(0, bytes.length);
  }

  static empty(kind: 'leaf' | 'branch'): TreeNode {
    return new TreeNode(Uint8Array.of(kind === 'leaf' ? leafTag : branchTag));
  }

  get bytes(): Bytes {
    return this.byteLength === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.byteLength);
  }

  get byteLength(): number {
    return this.#offsets[this.#length]!;
  }

  /** The number of entries. */
  get length(): number {
    return this.#length;
  }

  keyAt(index: number): Key {
    const at = this.#offsets[index]!;
    return keyIn(this.#bytes, at + 1, at + 1 + this.#bytes[at]!);
  }

  idAt(index: number): number {
    return readNumber(this.#bytes, this.#offsets[index + 1]! - countBytes - idBytes, idBytes);
  }

  countAt(index: number): number {
    return readNumber(this.#bytes, this.#offsets[index + 1]! - countBytes, countBytes);
  }

  /** The number of keys in or below the entries before this one. */
  countBefore(index: number): number {
    if (this.isLeaf) return index;
    let count = 0;
    for (let i = 0; i < index; i++) count += this.countAt(i);
    return count;
  }

  /** The entry of a branch that leads to a rank. The last one for a rank beyond the end. */
  indexOfRank(rank: number): number {
    let left = rank;
    for (let index = 0; index < this.length - 1; index++) {
      left -= this.countAt(index);
      if (left < 0) return index;
    }
    return this.length - 1;
  }

  /** Binary search: the number of leading entries for whose keys `isBefore` holds. */
  search(isBefore: (key: Key) => boolean): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(this.keyAt(middle))) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  insertKeys(index: number, keys: readonly Key[]): void {
    this.#splice(index, 0, entriesOf(keys, 0));
  }

  insertLink(index: number, link: Link): void {
    this.#splice(index, 0, entryOfLink(link));
  }

  /** Changes the key and the count of an entry. */
  updateLink(index: number, link: Link): void {
    if (link.key !== this.keyAt(index)) this.#splice(index, 1, entryOfLink(link));
    else writeNumber(this.#writable(this.byteLength), this.#offsets[index + 1]! - countBytes, countBytes, link.count);
  }

  remove(index: number, count: number): void {
    this.#splice(index, count, emptyBytes);
  }

  /** Adds the entries of another node from one index on. */
  append(other: TreeNode, from = 0): void {
    this.#splice(this.length, 0, other.#bytes.subarray(other.#offsets[from]!, other.byteLength));
  }

  /** Moves the entries from one index on to a new node. */
  splitAt(index: number): TreeNode {
    const upper = TreeNode.empty(this.isLeaf ? 'leaf' : 'branch');
    upper.append(this, index);
    this.remove(index, upper.length);
    return upper;
  }

  #splice(index: number, removedCount: number, entries: Bytes): void {
    const from = this.#offsets[index]!;
    const to = this.#offsets[index + removedCount]!;
    const end = this.byteLength - (to - from) + entries.length;
    const bytes = this.#writable(end);
    bytes.copyWithin(from + entries.length, to, this.byteLength);
    bytes.set(entries, from);
    this.#findOffsets(index, end);
  }

  /** The bytes for a change in place, with at least this length. */
  #writable(length: number): Uint8Array {
    if (!this.#isShared && length <= this.#bytes.length) return this.#bytes;

    // Most commands change a node once. One that changes it again will probably go on.
    const bytes = allocateLongLived(this.#isShared ? Math.max(length, this.byteLength) : length + (length >>> 2));
    bytes.set(this.#bytes);
    this.#bytes = bytes;
    this.#isShared = false;
    return bytes;
  }

  /** Updates the offsets after that of one entry. */
  #findOffsets(from: number, end: number): void {
    const bytes = this.#bytes;
    const offsets = this.#offsets;
    const fixedBytes = this.isLeaf ? 1 : 1 + idBytes + countBytes;
    let index = from;
    for (let at = offsets[index]!; at < end;) {
      at += fixedBytes + bytes[at]!;
      offsets[++index] = at;
    }

    this.#length = index;
  }
}

/** The entries of a leaf, with free bytes at the end. */
function entriesOf(keys: readonly Key[], freeBytes: number): Uint8Array {
  const entries = new Uint8Array(keys.reduce((sum, key) => sum + 1 + key.length, freeBytes));
  let at = 0;
  for (const key of keys) {
    entries[at++] = key.length;
    for (let i = 0; i < key.length; i++) entries[at++] = key.charCodeAt(i);
  }
  return entries;
}

function entryOfLink({ key, id, count }: Link): Bytes {
  const entry = entriesOf([key], idBytes + countBytes);
  writeNumber(entry, 1 + key.length, idBytes, id);
  writeNumber(entry, entry.length - countBytes, countBytes, count);
  return entry;
}

/** Reads an unsigned integer, highest byte first. */
export function readNumber(bytes: Bytes, at: number, length: number): number {
  let value = 0;
  for (let i = 0; i < length; i++) value = value * 0x100 + bytes[at + i]!;
  return value;
}

export function writeNumber(bytes: Uint8Array, at: number, length: number, value: number): void {
  let rest = value;
  for (let i = length - 1; i >= 0; i--) {
    bytes[at + i] = rest % 0x100;
    rest = Math.floor(rest / 0x100);
  }
}
