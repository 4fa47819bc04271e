import type { Bytes, Key } from '../../../../foundation/base/index.ts';
import { patchGapBytesMax } from '../../limits.ts';
import type { ProcedureStore } from '../../plan.ts';
import { executeOrAbort, executeOrRefuse } from './procedure.ts';

/** Changes of single bytes of a string. Only these go to the log, not the whole string. */
export class StringPatch {
  readonly #before: Bytes;
  readonly #bytes = new Map<number, number>();

  constructor(before: Bytes) {
    this.#before = before;
  }

  /** Bytes after the end are 0. */
  get(at: number): number {
    return this.#bytes.get(at) ?? this.#before[at] ?? 0;
  }

  /** A byte after the end makes the string longer, even if it is 0. */
  set(at: number, byte: number): void {
    if (byte === this.#before[at]) this.#bytes.delete(at);
    else this.#bytes.set(at, byte);
  }

  /** Writes the last bytes first, so that a string which would be too long is refused before any change. */
  write(store: ProcedureStore, key: Key): void {
    const places = Uint32Array.from(this.#bytes.keys()).sort();
    for (let last = places.length - 1; last >= 0;) {
      let first = last;
      while (first > 0 && places[first]! - places[first - 1]! <= patchGapBytesMax) first--;

      const offset = places[first]!;
      const value = new Uint8Array(places[last]! - offset + 1).map((_, i) => this.get(offset + i));
      const execute = last === places.length - 1 ? executeOrRefuse : executeOrAbort;
      execute(store, { kind: 'overwrite', key, offset, value });
      last = first - 1;
    }
  }
}
