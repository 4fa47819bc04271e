import type { Bytes } from '../../../foundation/base/index.ts';
import { cacheBytesMax, loadsMax } from '../limits.ts';

/** The segments of files that were used last, by hash. Concurrent requests for one segment share one load. */
export class SegmentCache {
  readonly #contents = new Map<string, Bytes>();
  readonly #loads = new Map<string, Promise<Bytes | undefined>>();
  #bytes = 0;

  /** Returns undefined if `load` does, or if too many loads are running. */
  async get(hash: string, load: () => Promise<Bytes | undefined>): Promise<Bytes | undefined> {
    const known = this.#contents.get(hash);
    if (known !== undefined) {
      this.#contents.delete(hash);
      this.#contents.set(hash, known);
      return known;
    }

    const running = this.#loads.get(hash);
    if (running !== undefined || this.#loads.size >= loadsMax) return running;

    const loading = load();
    this.#loads.set(hash, loading);

    const content = await loading.finally(() => this.#loads.delete(hash));
    if (content !== undefined) this.#add(hash, content);
    return content;
  }

  #add(hash: string, content: Bytes): void {
    this.#contents.set(hash, content);
    this.#bytes += content.length;
    for (const [oldest, { length }] of this.#contents) {
      if (this.#bytes <= cacheBytesMax) return;
      this.#contents.delete(oldest);
      this.#bytes -= length;
    }
  }
}
