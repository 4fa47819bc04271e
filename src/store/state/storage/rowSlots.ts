import type { Bytes, Key, Range } from '../../../foundation/base/index.ts';
import type { Row, Scan, ScanLimit, Snapshot, Storage } from '../../../foundation/world/index.ts';
import {
  keyInSlot,
  logicalKey,
  otherLayout,
  placed,
  type SlotLayout,
  type SlotRange,
  slotRanges,
} from './slotLayout.ts';

/** A reader of rows: the engine, or the slot of a cell. */
export interface RowReader extends Pick<Storage, 'get' | 'scan' | 'scanDown'> {
  /** Number of cells that share the memory of this peer. Default: 1. */
  readonly cells?: number;
  /** Its rows are fetched from another peer, so none is read ahead. */
  readonly isRemote?: boolean;
}

/**
 * The two slots of a cell on a disk, and which of them is active. A snapshot is written to the other one, and a single
 * commit swaps them (CELL-16).
 */
export class RowSlots implements RowReader {
  readonly #storage: RowReader;
  #present: SlotLayout;
  readonly #countCells: () => number;

  constructor(storage: RowReader, present: SlotLayout, countCells: () => number) {
    this.#storage = storage;
    this.#present = present;
    this.#countCells = countCells;
  }

  get cells(): number {
    return this.#countCells();
  }

  get active(): SlotLayout {
    return this.#present;
  }

  get inactive(): SlotLayout {
    return otherLayout(this.#present);
  }

  /** The engine now holds the cell in this layout. */
  change(to: SlotLayout): void {
    this.#present = to;
  }

  get(key: Key): Bytes | undefined | 'damaged' {
    return this.#storage.get(keyInSlot(this.#present, key));
  }

  scan(range: Range, limit: ScanLimit): Scan | 'damaged' {
    return scanSlot(this.#present, this.#storage, range, limit);
  }

  scanDown(range: Range, limit: ScanLimit): Scan | 'damaged' {
    const parts = slotRanges(this.#present, range).reverse();
    return scanParts(parts, limit, (part, left) => this.#storage.scanDown(part, left));
  }
}

/** Reads rows by their logical keys, whichever slot they are in. */
export function scanSlot(
  slotLayout: SlotLayout,
  rows: Pick<RowReader, 'scan'> | Snapshot,
  range: Range,
  limit: ScanLimit,
): Scan | 'damaged' {
  return scanParts(slotRanges(slotLayout, range), limit, (part, left) => rows.scan(part, left));
}

/** Reads the rows of all parts in order, until a limit is reached. */
function scanParts(
  parts: readonly SlotRange[],
  { rowsMax, bytesMax }: ScanLimit,
  scan: (part: Range, limit: ScanLimit) => Scan | 'damaged',
): Scan | 'damaged' {
  const [first] = parts;
  if (first === undefined) return { rows: [], more: false };
  if (parts.length === 1 && first.slot === 'lower') return scan(first, { rowsMax, bytesMax });

  const rows: Row[] = [];
  let bytes = 0;
  for (const part of parts) {
    if (rows.length >= rowsMax || (rows.length > 0 && bytes >= bytesMax)) return { rows, more: true };

    const page = scan(placed(part), { rowsMax: rowsMax - rows.length, bytesMax: bytesMax - bytes });
    if (page === 'damaged') return 'damaged';

    for (const { key, value } of page.rows) {
      rows.push({ key: logicalKey(part.slot, key), value });
      bytes += key.length + value.length;
    }

    if (page.more) return { rows, more: true };
  }

  return { rows, more: false };
}
