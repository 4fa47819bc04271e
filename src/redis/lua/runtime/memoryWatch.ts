import type { Heap } from '../host.ts';

/**
 * Measures the live memory of a run as the growth of the heap between full collections. Those are slow, so one is
 * forced only after the heap has grown by a quarter of the limit in spite of the engine's own collections.
 */
export class MemoryWatch {
  readonly #heap: Heap;
  readonly #bytesMax: number;
  /** The live bytes after the first forced collection. */
  #baseBytes: number | undefined;
  #collectAtBytes = Number.POSITIVE_INFINITY;

  constructor(heap: Heap, bytesMax: number) {
    this.#heap = heap;
    this.#bytesMax = bytesMax;
  }

  isExceeded(): boolean {
    const slackBytes = this.#bytesMax / 4;
    const usedBytes = this.#heap.usedBytes();
    if (this.#baseBytes === undefined) this.#collectAtBytes = Math.min(this.#collectAtBytes, usedBytes + slackBytes);
    if (usedBytes < this.#collectAtBytes) return false;

    this.#heap.collectGarbage();
    const liveBytes = this.#heap.usedBytes();
    this.#baseBytes ??= liveBytes;

    const ceilingBytes = this.#baseBytes + this.#bytesMax;
    this.#collectAtBytes = Math.max(ceilingBytes, liveBytes + slackBytes);
    return liveBytes > ceilingBytes;
  }
}
