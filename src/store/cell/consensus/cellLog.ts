import { assert, must } from '../../../foundation/base/index.ts';
import type { JournalPosition } from '../../../foundation/world/index.ts';
import { entryObjectBytes, pinnedLogBytesMax } from '../limits.ts';
import { type Entry, sizeOfEntry } from './entry.ts';

/**
 * The log of a cell as one replica holds it in memory: all entries since the checkpoint before the last, without gaps.
 * Indices begin at 1 and continue across epochs. The journal has the same entries; their positions are kept here.
 */
export class CellLog {
  #first: number;
  #entries: Entry[] = [];
  #positions: JournalPosition[] = [];
  #bytes = 0;

  /** An empty log that starts after the index `base`. */
  constructor(base: number) {
    this.#first = base + 1;
  }

  /** The lowest index in memory. */
  get first(): number {
    return this.#first;
  }

  /** The highest index; `first - 1` if the log is empty. */
  get end(): number {
    return this.#first + this.#entries.length - 1;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the entries after an index take more memory than this. */
  takesMoreAfter(index: number, bytesMax: number): boolean {
    const objectBytes = (this.end - Math.max(index, this.#first - 1)) * entryObjectBytes;
    return objectBytes + this.bytesFrom(index + 1, bytesMax) > bytesMax;
  }

  get(index: number): Entry {
    return must(this.#entries[index - this.#first], () => `entry ${index} is not in [${this.#first}, ${this.end}]`);
  }

  append(entry: Entry, position: JournalPosition): void {
    this.#entries.push(entry);
    this.#positions.push(position);
    this.#bytes += sizeOfEntry(entry);
  }

  /** Removes all entries above `end`. */
  truncate(end: number): void {
    while (this.end > end && this.#entries.length > 0) {
      this.#bytes -= sizeOfEntry(this.#entries.pop()!);
      this.#positions.pop();
    }
  }

  /** Empties the log, which then starts after `base`. */
  reset(base: number): void {
    this.#entries = [];
    this.#positions = [];
    this.#bytes = 0;
    this.#first = base + 1;
  }

  /** Makes the log start after `base`; entries above it stay. */
  rebase(base: number): void {
    if (base > this.end) this.reset(base);
    else this.forget(base);
  }

  /**
   * Removes all entries up to `upTo`, which are in a checkpoint. Entries after `wanted` stay for a peer that fetches a
   * snapshot of that index, unless they take too much memory: then that peer needs a later snapshot.
   */
  forget(upTo: number, wanted = upTo): void {
    const last = this.#bytes > pinnedLogBytesMax ? upTo : Math.min(upTo, wanted);
    const count = Math.min(last, this.end) - this.#first + 1;
    if (count <= 0) return;
    for (const entry of this.#entries.splice(0, count)) this.#bytes -= sizeOfEntry(entry);
    this.#positions.splice(0, count);
    this.#first += count;
  }

  /** The entries from `from` to `to`; fewer if they exceed `bytesMax`, but at least one. */
  slice(from: number, to: number, bytesMax: number): Entry[] {
    assert(from >= this.#first, () => `entry ${from} is wanted of a log that begins at ${this.#first}`);
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= Math.min(to, this.end); index++) {
      const entry = this.#entries[index - this.#first]!;
      bytes += sizeOfEntry(entry);
      if (bytes > bytesMax && entries.length > 0) break;
      entries.push(entry);
    }

    return entries;
  }

  /** The total size of the entries from `from` on; stops counting above `bytesMax`. */
  bytesFrom(from: number, bytesMax: number): number {
    let bytes = 0;
    for (let index = Math.max(from, this.#first); index <= this.end && bytes <= bytesMax; index++) {
      bytes += sizeOfEntry(this.#entries[index - this.#first]!);
    }
    return bytes;
  }

  /**
   * The position up to which the journal may be trimmed, if a checkpoint taken when the journal ended at `end` holds
   * everything up to `index`.
   */
  trimPosition(index: number, end: JournalPosition): JournalPosition {
    const next = this.#positions[index + 1 - this.#first];
    return next === undefined ? end : Math.min(end, next - 1);
  }
}
