import { type Bytes, encode, f64, type Key, key, list, parse, record } from '../../foundation/base/index.ts';
import { type Command, footprintOf, storePrefixIn } from '../command/index.ts';
import { storeFencesMax } from './limits.ts';
import { storeFencesKey } from './stateRanges.ts';
import type { CellRow } from './storage/cellRow.ts';

const fencesRow = list(record({ prefix: key, epoch: f64 }));

/**
 * TX-33: the lowest epoch that a cell accepts for each store that was restored. Both parts of a split keep all fences,
 * and a merge keeps the higher epochs.
 */
export class StoreFences {
  /** By the key prefix of the store, which is the same in all databases. */
  readonly #epochs = new Map<Key, number>();
  #highest = 0;

  /** An epoch never goes down, so a copy of the command that arrives late does no harm. */
  raise(prefix: Key, epoch: number): void {
    this.#epochs.set(prefix, Math.max(epoch, this.#epochs.get(prefix) ?? 0));
    this.#highest = Math.max(this.#highest, epoch);

    if (this.#epochs.size > storeFencesMax) this.#epochs.delete(this.#sorted()[0]!.prefix);
  }

  absorb(other: StoreFences): void {
    for (const { prefix, epoch } of other.#sorted()) this.raise(prefix, epoch);
  }

  /** Reads count too, because the vote on them could commit writes in another cell. */
  refuses(command: Command, epoch: number | undefined): boolean {
    if (!this.mayRefuse(epoch)) return false;

    const { reads, writes, ranges } = footprintOf(command);
    const isRefused = (stored: Key): boolean => this.refusesKey(stored, epoch);
    return writes.some(isRefused) || reads.some(isRefused) || ranges.some(({ from }) => isRefused(from));
  }

  /** False for most operations, whose keys then need no check. */
  mayRefuse(epoch: number | undefined): epoch is number {
    return epoch !== undefined && epoch < this.#highest;
  }

  refusesKey(stored: Key, epoch: number): boolean {
    return epoch < (this.#epochs.get(storePrefixIn(stored)) ?? 0);
  }

  /** The row for the checkpoint of a cell; none before the first fence. */
  rows(cell: string): readonly CellRow[] {
    return this.#epochs.size === 0 ? [] : [{ key: storeFencesKey(cell), value: encode(fencesRow, this.#sorted()) }];
  }

  /** Replaces the fences by those of a checkpoint. Returns false if the row is invalid. */
  load(row: Bytes | undefined | 'damaged'): boolean {
    this.#epochs.clear();
    this.#highest = 0;
    if (row === undefined) return true;

    const parsed = row === 'damaged' ? undefined : parse(fencesRow, row);
    if (!parsed?.ok) return false;

    for (const { prefix, epoch } of parsed.value) this.raise(prefix, epoch);
    return true;
  }

  /** The order of the map differs after a restart, and all replicas need the same one (TX-7). */
  #sorted(): readonly { readonly prefix: Key; readonly epoch: number }[] {
    const all = Array.from(this.#epochs, ([prefix, epoch]) => ({ prefix, epoch }));

    return all.sort((a, b) => a.epoch - b.epoch || (a.prefix < b.prefix ? -1 : 1));
  }
}
