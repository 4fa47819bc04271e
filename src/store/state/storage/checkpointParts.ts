import { keyOfBytes } from '../../../foundation/base/index.ts';
import type { StateData } from '../stateData.ts';
import {
  homePrefix,
  metaPrefix,
  reservationPrefix,
  storeFencesKey,
  transactionPrefix,
  waiterPrefix,
} from '../stateRanges.ts';
import type { CellRow } from './cellRow.ts';
import { conversionKey, conversionRows, lastChangeRows, lastChangeSuffix, numberIn } from './checkpointMeta.ts';
import { restoreRows } from './restoreRows.ts';
import type { RowReader } from './rowSlots.ts';

// The parts of a cell's data that are wholly in memory.

/** Adds their changes to the rows of a checkpoint. */
export function freezeParts(cell: string, data: StateData, rows: CellRow[]): void {
  data.intents.freeze(transactionPrefix(cell), rows);
  data.reservations.freeze(reservationPrefix(cell), rows);
  data.waiters.freeze(waiterPrefix(cell), rows);
  data.elements.homes.freeze(homePrefix(cell), rows);

  rows.push(...data.storeFences.rows(cell));
  rows.push(...conversionRows(cell, data.level, data.unconvertedFrom), ...lastChangeRows(cell, data.lastChange));
}

/** Replaces them by those of the checkpoint. Returns false if a row is damaged. */
export function loadParts(storage: RowReader, cell: string, data: StateData): boolean {
  const { intents, reservations, waiters } = data;
  const { homes } = data.elements;
  for (const part of [intents, reservations, waiters, homes]) part.clear();

  const unconvertedFrom = storage.get(conversionKey(cell));
  const lastChange = numberIn(storage.get(metaPrefix(cell) + lastChangeSuffix));
  if (unconvertedFrom === 'damaged' || lastChange === 'damaged') return false;

  data.unconvertedFrom = unconvertedFrom && keyOfBytes(unconvertedFrom);
  data.lastChange = lastChange;

  return [
    restoreRows(storage, transactionPrefix(cell), (id, row) => intents.restore(id, row)),
    restoreRows(storage, reservationPrefix(cell), (key, row) => reservations.restore(key, row)),
    restoreRows(storage, waiterPrefix(cell), (key, row) => waiters.restore(key, row)),
    restoreRows(storage, homePrefix(cell), (key, row) => homes.restore(key, row)),
    data.storeFences.load(storage.get(storeFencesKey(cell))),
  ].every(Boolean);
}
