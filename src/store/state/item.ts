import {
  type ByteSlice,
  type Bytes,
  bytesIn,
  lastingMax,
  reserveLasting,
  retainBytes,
  type SlabAllocator,
} from '../../foundation/base/index.ts';
import { type CollectionHead, headOf, type ValueKind, valueKinds } from '../command/index.ts';
import { fieldPurgeEveryMs } from './limits.ts';
import type { RowCodec } from './storage/table.ts';

/** The expiry of an item that does not expire. */
export const noExpiry = Number.POSITIVE_INFINITY;

/** The first byte: this bit, and the type of the value in the bits above. */
const hasExpiryFlag = 1;
const plainHeaderBytes = 9;
const expiringHeaderBytes = 17;

/**
 * The entry of the state for one key: a value, its version and its expiry. It is kept as the bytes of its row (flags,
 * version, expiry if any, value), so a value is copied once when it is written and never again. For a collection the
 * value is its head, and the elements have their own rows.
 *
 * Most items are replaced long after they were written, when their bytes are no longer in a processor cache. So
 * everything that is needed then is stored in fields.
 */
export class Item {
  /** Where the row is. No view is created in advance, because most items are replaced before one is needed. */
  readonly #bytes: Bytes;
  readonly #at: number;
  readonly rowLength: number;
  readonly version: number;
  /** Milliseconds since 1970, or `noExpiry`. */
  readonly expiresAtMs: number;
  readonly kind: ValueKind;
  #head: CollectionHead | undefined;

  constructor({ bytes, at, end }: ByteSlice, version: number, expiresAtMs: number, kind: ValueKind) {
    this.#bytes = bytes;
    this.#at = at;
    this.rowLength = end - at;
    this.version = version;
    this.expiresAtMs = expiresAtMs;
    this.kind = kind;
  }

  /** The value, for a caller that keeps it longer than the items that were written at the same time. */
  valueKeptIn(slabs: SlabAllocator): ByteSlice {
    const at = this.#at + headerBytes(this.expiresAtMs);
    const end = this.#at + this.rowLength;
    return this.rowLength > lastingMax ? { bytes: this.#bytes, at, end } : slabs.keep(this.#bytes, at, end - at);
  }

  /** A view of the whole row. */
  get row(): Bytes {
    return this.#bytes.subarray(this.#at, this.#at + this.rowLength);
  }

  /** The same without a view. */
  get slice(): ByteSlice {
    return { bytes: this.#bytes, at: this.#at, end: this.#at + this.rowLength };
  }

  /** True for a plain value, false for a collection. */
  get isPlain(): boolean {
    return this.kind === 'plain';
  }

  /** When it stops to exist: at its expiry, or when the last field of a hash expires. */
  get endsAtMs(): number {
    if (this.kind !== 'hash') return this.expiresAtMs;

    const { count, expiring } = this.collectionHeader;
    return expiring?.count === count ? Math.min(this.expiresAtMs, expiring.lastMs) : this.expiresAtMs;
  }

  /** Its time in the index of expiries: when it must be removed, or some of its fields. */
  get dueAtMs(): number {
    const expiring = this.kind === 'hash' ? this.collectionHeader.expiring : undefined;
    if (expiring === undefined || expiring.count === 0) return this.expiresAtMs;

    return Math.min(this.expiresAtMs, Math.ceil(expiring.firstMs / fieldPurgeEveryMs) * fieldPurgeEveryMs);
  }

  get collectionHeader(): CollectionHead {
    this.#head ??= headOf(this.value);
    return this.#head;
  }

  /** Saves decoding. It must be the head that the value encodes. */
  set collectionHeader(head: CollectionHead) {
    this.#head = head;
  }

  /** The size of the value, for a collection including all elements. */
  get weight(): number {
    return this.isPlain ? this.valueLength : this.valueLength + this.collectionHeader.bytes;
  }

  get valueLength(): number {
    return this.rowLength - headerBytes(this.expiresAtMs);
  }

  /** The end of the row. */
  get value(): Bytes {
    return bytesIn(this.#bytes, this.#at + headerBytes(this.expiresAtMs), this.#at + this.rowLength);
  }
}

/** Creates an item. The value is copied, by default to a slab that all cells share. */
export function makeItem(
  value: Bytes,
  version: number,
  expiresAtMs: number,
  kind: ValueKind = 'plain',
  slabs?: SlabAllocator,
): Item {
  const header = headerBytes(expiresAtMs);
  const row = slabs?.reserve(header + value.length) ?? reserveLasting(header + value.length);
  const { bytes, at } = row;
  const expires = header === expiringHeaderBytes;
  bytes[at] = (valueKinds.indexOf(kind) << 1) | (expires ? hasExpiryFlag : 0);
  putInteger(bytes, at + 1, version);
  if (expires) putInteger(bytes, at + plainHeaderBytes, expiresAtMs);
  bytes.set(value, at + header);
  return new Item(row, version, expiresAtMs, kind);
}

export const itemCodec: RowCodec<Item> = {
  encode: (item) => item.row,
  decode: decodeItem,
  lengthOf: (item) => item.rowLength,
};

function decodeItem(bytes: Bytes): Item | undefined {
  return itemIn({ bytes: retainBytes(bytes), at: 0, end: bytes.length });
}

/** Returns the item of a row without a copy; undefined if the row is invalid. */
export function itemIn(row: ByteSlice): Item | undefined {
  const { bytes, at, end } = row;
  const flags = bytes[at] ?? 0xff;
  const expires = (flags & hasExpiryFlag) !== 0;
  const isWhole = end - at >= (expires ? expiringHeaderBytes : plainHeaderBytes);
  const kind = valueKinds[flags >>> 1];
  if (!isWhole || kind === undefined) return undefined;

  return new Item(row, integerAt(bytes, at + 1), expires ? integerAt(bytes, at + plainHeaderBytes) : noExpiry, kind);
}

function headerBytes(expiresAtMs: number): number {
  return expiresAtMs === noExpiry ? plainHeaderBytes : expiringHeaderBytes;
}

/** Writes an integer up to 2^53 - 1 as eight bytes, lowest byte first. */
function putInteger(bytes: Uint8Array, at: number, value: number): void {
  const low = value >>> 0;
  const high = Math.floor(value / 0x1_0000_0000);
  for (let i = 0; i < 4; i++) {
    bytes[at + i] = low >>> (8 * i);
    bytes[at + 4 + i] = high >>> (8 * i);
  }
}

function integerAt(bytes: Bytes, at: number): number {
  let value = 0;
  for (let i = 7; i >= 0; i--) value = value * 0x100 + bytes[at + i]!;
  return value;
}
