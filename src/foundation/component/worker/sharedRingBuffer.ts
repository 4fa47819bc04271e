import { assert, type Bytes } from '../../base/index.ts';

/** Indexes of the counters before the data. Head and tail count bytes, modulo 2^32. */
const head = 0;
const tail = 1;
const isReaderAsleep = 2;
const isWriterWaiting = 3;
const counters = 16;
const lengthBytes = 4;

/**
 * A queue of byte chunks in shared memory, for one writing and one reading thread. A thread that has to wait sets a
 * flag, and the other one then wakes it by a message. No other messages are needed.
 */
export class SharedRingBuffer {
  readonly shared: SharedArrayBuffer;
  readonly #counters: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #mask: number;

  constructor(shared: SharedArrayBuffer) {
    this.shared = shared;
    this.#counters = new Int32Array(shared, 0, counters);
    this.#bytes = new Uint8Array(shared, counters * Int32Array.BYTES_PER_ELEMENT);
    this.#mask = this.#bytes.length - 1;
  }

  static create(capacityBytes: number): SharedRingBuffer {
    const isPower = capacityBytes >= 1024 && (capacityBytes & (capacityBytes - 1)) === 0;
    assert(isPower, () => `invalid ring buffer size ${capacityBytes}: use a power of two, at least 1024`);

    const sharedRingBuffer = new SharedRingBuffer(
      new SharedArrayBuffer(counters * Int32Array.BYTES_PER_ELEMENT + capacityBytes),
    );
    Atomics.store(sharedRingBuffer.#counters, isReaderAsleep, 1);
    return sharedRingBuffer;
  }

  /** Maximum size of a chunk. */
  get chunkMax(): number {
    return this.#bytes.length - lengthBytes;
  }

  /** Writes one chunk. Returns false if there is not enough space. */
  write(chunk: Bytes): boolean {
    const end = Atomics.load(this.#counters, tail);
    const used = (end - Atomics.load(this.#counters, head)) >>> 0;
    if (used + lengthBytes + chunk.length > this.#bytes.length) return false;

    for (let i = 0; i < lengthBytes; i++) this.#bytes[(end + i) & this.#mask] = chunk.length >>> (8 * i);
    this.#copyIn(chunk, (end + lengthBytes) & this.#mask);
    Atomics.store(this.#counters, tail, (end + lengthBytes + chunk.length) | 0);
    return true;
  }

  /** Returns a copy of the oldest chunk; undefined if there is none. */
  read(): Bytes | undefined {
    const start = Atomics.load(this.#counters, head);
    if (start === Atomics.load(this.#counters, tail)) return undefined;

    let length = 0;
    for (let i = 0; i < lengthBytes; i++) length |= this.#bytes[(start + i) & this.#mask]! << (8 * i);

    const chunk = this.#copyOut((start + lengthBytes) & this.#mask, length);
    Atomics.store(this.#counters, head, (start + lengthBytes + length) | 0);
    return chunk;
  }

  /**
   * Called by a reader that found nothing. Returns true if the buffer is still empty; the writer then wakes the reader.
   */
  sleep(): boolean {
    Atomics.store(this.#counters, isReaderAsleep, 1);
    if (Atomics.load(this.#counters, head) === Atomics.load(this.#counters, tail)) return true;
    Atomics.store(this.#counters, isReaderAsleep, 0);
    return false;
  }

  /** Returns true once if the reader sleeps and must be woken. */
  wakeReader(): boolean {
    return Atomics.exchange(this.#counters, isReaderAsleep, 0) === 1;
  }

  /** Called by a writer that found no space, to be woken when there is some. */
  awaitRoom(): void {
    Atomics.store(this.#counters, isWriterWaiting, 1);
  }

  /** Returns true once if the writer waits and half of the buffer is free: it must be woken. */
  wakeWriter(): boolean {
    const used = (Atomics.load(this.#counters, tail) - Atomics.load(this.#counters, head)) >>> 0;
    return used <= this.#bytes.length / 2 && Atomics.exchange(this.#counters, isWriterWaiting, 0) === 1;
  }

  #copyIn(chunk: Bytes, at: number): void {
    const first = Math.min(chunk.length, this.#bytes.length - at);
    this.#bytes.set(chunk.subarray(0, first), at);
    this.#bytes.set(chunk.subarray(first), 0);
  }

  #copyOut(at: number, length: number): Bytes {
    const chunk = new Uint8Array(length);
    const first = Math.min(length, this.#bytes.length - at);
    chunk.set(this.#bytes.subarray(at, at + first));
    chunk.set(this.#bytes.subarray(0, length - first), first);
    return chunk;
  }
}
