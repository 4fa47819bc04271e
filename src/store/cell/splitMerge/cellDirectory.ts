import { contains, type Key } from '../../../foundation/base/index.ts';
import type { CellHint } from '../cellHint.ts';

interface Known {
  hint: CellHint;
  version: number;
}

/** Items in the order of the first keys of their cells, of which none supersedes another. */
type Sorted<T> = readonly (T & { readonly hint: CellHint })[];

/** The latest hint of each cell, as far as this peer has heard. */
export class CellDirectory {
  readonly #hints = new Map<string, Known>();
  readonly #sorted: Known[] = [];

  /** The hints of all cells that were not absorbed by others. */
  get hints(): readonly CellHint[] {
    return [...this.#hints.values()].map(({ hint }) => hint);
  }

  /** Stores a hint. Returns the cells that it shows to be absorbed, whose hints are not needed any more. */
  learn(hint: CellHint, version: number): readonly string[] {
    const known = this.#hints.get(hint.cell);
    if (known !== undefined && known.version >= version) return [];
    if (absorberIn(this.#sorted, hint) !== undefined) return [hint.cell];

    const gone = absorbedIn(this.#sorted, hint);
    for (const one of gone) {
      this.#hints.delete(one.hint.cell);
      this.#sorted.splice(this.#sorted.indexOf(one), 1);
    }

    if (known === undefined) {
      const added = { hint, version };
      this.#hints.set(hint.cell, added);
      this.#sorted.splice(countUpTo(this.#sorted, hint.from), 0, added);
    } else Object.assign(known, { hint, version });

    return gone.map((one) => one.hint.cell);
  }

  get(cell: string): CellHint | undefined {
    return this.#hints.get(cell)?.hint;
  }

  /** The cell whose range ends at the key. */
  cellBelow(key: Key): CellHint | undefined {
    for (const { hint } of this.#hints.values()) if (hint.to === key) return hint;
    return undefined;
  }
}

/**
 * Whether another cell has absorbed this one: it holds, in a later epoch, the first key of this one. The first key of a
 * cell never changes, and of two cells that held the same key the later one has the higher epoch.
 */
export function supersedes(
  { cell, epoch, from, to }: Pick<CellHint, 'cell' | 'epoch' | 'from' | 'to'>,
  other: Pick<CellHint, 'cell' | 'epoch' | 'from'>,
): boolean {
  return cell !== other.cell && epoch > other.epoch && contains({ from, to }, other.from);
}

/** Returns the number of cells that begin at or before the key. */
export function countUpTo(sorted: Sorted<object>, key: Key): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]!.hint.from <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the cell that supersedes the one of the hint. */
export function absorberIn<T>(sorted: Sorted<T>, hint: CellHint): T | undefined {
  for (let i = countUpTo(sorted, hint.from) - 1; i >= 0; i--) {
    const other = sorted[i]!.hint;
    if (supersedes(other, hint)) return sorted[i];
    // An absorber further down would supersede this cell too.
    if (other.from < hint.from && other.epoch <= hint.epoch) break;
  }
  return undefined;
}

/** Returns the cells that the one of the hint supersedes. */
export function absorbedIn<T>(sorted: Sorted<T>, hint: CellHint): readonly T[] {
  let first = countUpTo(sorted, hint.from);
  while (sorted[first - 1]?.hint.from === hint.from) first--;
  const within = sorted.slice(first, hint.to === undefined ? undefined : countUpTo(sorted, hint.to));
  return within.filter((other) => supersedes(hint, other.hint));
}
