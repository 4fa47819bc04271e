import { type Bytes, heapBytesMax } from './bytes.ts';

/** Longer arrays would waste too much of a slab. */
const sharedMax = 1024;
const slabBytes = 16 * 1024;
/** Up to this length a loop is faster than the view that a bulk copy needs. */
const loopedMax = 64;

let slab = new Uint8Array(slabBytes);
let used = 0;

/**
 * New bytes, all zero, for short-lived data: messages, entries, changes since a checkpoint. JavaScript engines create
 * arrays of some hundred bytes ten times slower than views, so these share a slab, which stays in memory as long as one
 * of them is used. Data that is kept for long needs an array of its own.
 */
export function allocate(length: number): Uint8Array {
  if (length <= heapBytesMax || length > sharedMax) return new Uint8Array(length);
  if (used + length > slabBytes) renew();
  used += length;
  return slab.subarray(used - length, used);
}

const outboundMax = 16 * 1024;
const outboundSlabBytes = 64 * 1024;
let outboundSlab = new ArrayBuffer(0);
let outboundUsed = 0;

/**
 * Like `allocate`, for bytes that are written to a socket and then dropped. Short ones share a slab too, because a
 * socket would first move them out of the heap. Copy them if they have to wait: they keep the whole slab in memory.
 */
export function allocateOutbound(length: number): Uint8Array {
  if (length > outboundMax) return new Uint8Array(length);
  if (outboundUsed + length > outboundSlab.byteLength) {
    outboundSlab = new ArrayBuffer(outboundSlabBytes);
    outboundUsed = 0;
  }
  outboundUsed += length;
  return new Uint8Array(outboundSlab, outboundUsed - length, length);
}

/** Returns the same bytes, in an array of their own if they come from `allocateOutbound`. */
export function withoutOutboundSlab(bytes: Bytes): Bytes {
  return bytes.length <= outboundMax && bytes.buffer.byteLength === outboundSlabBytes ? bytes.slice() : bytes;
}

/** Data that is kept for a while shares smaller slabs, so that one long-lived value keeps less memory. */
export const lastingMax = 1024;
const lastingSlabBytes = 8 * 1024;

/**
 * Slabs for one owner that frees its data in the order of allocation. In slabs that are shared by everything, one
 * long-lived value would keep all its neighbours in memory.
 */
export class SlabAllocator {
  #slab = new Uint8Array(0);
  #used = 0;

  /** More than `lastingMax` bytes get an array of their own. */
  reserve(length: number): ByteSlice {
    if (length > lastingMax) return { bytes: new Uint8Array(length), at: 0, end: length };

    if (this.#used + length > this.#slab.length) {
      this.#slab = new Uint8Array(lastingSlabBytes);
      this.#used = 0;
    }

    const at = this.#used;
    this.#used += length;
    return { bytes: this.#slab, at, end: this.#used };
  }

  /** Copies bytes, unless they are in the current slab already. */
  keep(from: Bytes, start: number, length: number): ByteSlice {
    if (from === this.#slab) return { bytes: from, at: start, end: start + length };
    const byteSlice = this.reserve(length);
    copyPart(from, start, length, byteSlice.bytes, byteSlice.at);
    return byteSlice;
  }
}

const lasting = new SlabAllocator();

/** Like `allocate`, for data that is kept longer than others allocated at the same time. */
export function allocateLongLived(length: number): Uint8Array {
  if (length <= heapBytesMax || length > lastingMax) return new Uint8Array(length);
  const { bytes, at, end } = reserveLasting(length);
  return bytes.subarray(at, end);
}

/** A part of a larger array, from `at` (included) to `end` (excluded). It is cheaper to create than a view. */
export interface ByteSlice {
  readonly bytes: Bytes;
  readonly at: number;
  readonly end: number;
}

/** Like `allocateLongLived`, but without a view, for data that is rarely read as a whole. */
export function reserveLasting(length: number): ByteSlice {
  return lasting.reserve(length);
}

/** A copy of the first `length` bytes: in a shared slab, or in an array of its own if it is too long for one. */
export function copyToSlab(source: Bytes, length: number): ByteSlice {
  if (length > sharedMax) return { bytes: source.slice(0, length), at: 0, end: length };

  if (used + length > slabBytes) renew();
  const bytes = slab;
  const at = used;
  copyPart(source, 0, length, bytes, at);
  used = at + length;
  return { bytes, at, end: used };
}

/** Copies a part of one array into another. */
export function copyPart(from: Bytes, start: number, length: number, to: Uint8Array, at: number): void {
  if (length > loopedMax) to.set(from.subarray(start, start + length), at);
  else for (let i = 0; i < length; i++) to[at + i] = from[start + i]!;
}

function renew(): void {
  slab = new Uint8Array(slabBytes);
  used = 0;
}
