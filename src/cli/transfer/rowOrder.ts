import { isSequence, type Row, storedKeyOf } from '../../management/backup/lines/index.ts';
import { keysRememberedMax } from '../core/limits.ts';

/** The state of a key after the rows so far: its type, and for a list or a stream also its length. */
type Known = string | { readonly of: string; readonly length: number };

/**
 * Finds rows that contradict earlier rows. A key must have a single type. The rows of a list must be in order, because
 * each is appended to the list: in another order elements would be lost. Only the most recent keys are remembered.
 */
export class RowOrder {
  #known = new Map<string, Known>();
  #earlier = new Map<string, Known>();

  /** Whether `problemOf` has seen the key of this row. */
  has(row: Row): boolean {
    const key = storedKeyOf(row);
    return this.#known.has(key) || this.#earlier.has(key);
  }

  problemOf(row: Row): string | undefined {
    const key = storedKeyOf(row);
    const before = this.#known.get(key) ?? this.#earlier.get(key);
    const known = knownOf(row);
    if (this.#known.size >= keysRememberedMax) {
      this.#earlier = this.#known;
      this.#known = new Map();
    }

    this.#known.set(key, known);
    if (before !== undefined && kindOf(before) !== kindOf(known)) {
      return `${JSON.stringify(row.key.toString())} is a ${kindOf(known)} here and a ${kindOf(before)} in an earlier row: keep one of them`;
    }

    if (!('of' in row) || row.at === 0 || (typeof before === 'object' && row.at === before.length)) return undefined;
    return `it continues a ${row.of} after ${row.at} elements, but the previous rows do not end there: keep the order of the export`;
  }
}

function knownOf(row: Row): Known {
  if (!('of' in row)) return 'value';
  return isSequence(row.of) ? { of: row.of, length: row.at + row.elements.length } : row.of;
}

function kindOf(known: Known): string {
  return typeof known === 'object' ? known.of : known === 'sortedSet' ? 'sorted set' : known;
}
