import { fullRange, type Key, levelFor, type Range } from '../../../foundation/base/index.ts';
import { bytesOfRecord } from '../../command/index.ts';
import type { LogPosition, MergedRows } from '../cellState.ts';
import { History } from '../history.ts';
import type { Sessions } from '../sessions.ts';
import type { StateData } from '../stateData.ts';
import { expiryPrefix, homePrefix, reservationPrefix, sessionPrefix, transactionPrefix } from '../stateRanges.ts';
import { mergeTransactions } from '../transactions/mergeTransactions.ts';
import type { CellRow } from './cellRow.ts';
import { aheadRows, conversionRows, levelRows, metaRows, stageRow, unitedFigures } from './checkpointMeta.ts';
import { isLaidOutByKey } from './slotLayout.ts';

/** One of the two cells in a merge. */
export interface MergeSide {
  readonly data: StateData;
  readonly sessions: Sessions;
  readonly range: Range;
  readonly level: number;
  freeze(): { readonly clear: readonly Range[]; readonly rows: readonly CellRow[] };
}

/** Reads everything that a merge will read, to find damage before it. */
export function examineForUnion(data: StateData): void {
  data.deferredLookups.resolveAll();
  const rows = data.expiryRows('')[Symbol.iterator]();
  while (!rows.next().done);
  for (const { writes } of data.intents.records) for (const { key } of writes) examineItem(data, key);
}

/** Deleting a collection also reads its elements. */
function examineItem(data: StateData, key: Key): void {
  if (data.find(key)?.isPlain !== false) return;
  const elements = data.elements.entries(key, fullRange)[Symbol.iterator]();
  while (!elements.next().done);
}

/**
 * Merges two cells, at a position in the log of the lower one. Their states cannot be used afterwards. Everything is in
 * the returned rows.
 */
export function mergeStates(cell: string, position: LogPosition, lower: MergeSide, upper: MergeSide): MergedRows {
  const [pastLower, pastUpper] = [lower, upper].map(({ data, range }) => ({ range, history: data.history }));
  const past = History.united(pastLower!, pastUpper!, position.index);
  lower.data.history = past;
  upper.data.history = past;

  const prefix = transactionPrefix(cell);
  const taken: CellRow[] = mergeTransactions(lower, upper).map((record) => ({
    key: prefix + record.name.id,
    value: bytesOfRecord(record),
  }));

  // One by one, because there may be millions, too many for the arguments of one call.
  for (const row of upper.data.expiryRows(expiryPrefix(cell))) taken.push(row);
  for (const row of upper.sessions.rows(sessionPrefix(cell))) taken.push(row);
  for (const row of upper.data.reservations.rows(reservationPrefix(cell))) taken.push(row);
  for (const row of upper.data.elements.homes.rows(homePrefix(cell), upper.range.from)) taken.push(row);

  const gone = [...lower.data.intents.records].map(({ name }) => ({ key: prefix + name.id, value: undefined }));
  const figures = unitedFigures(lower.data.figures(), upper.data.figures());
  for (const { data } of [lower, upper]) data.changeWriter.endEntry(past.currentPosition.index, figures.version);

  lower.data.storeFences.absorb(upper.data.storeFences);
  const own = lower.freeze();
  const theirs = upper.freeze();
  const rows = new Map<Key, CellRow>();
  const level = Math.max(lower.level, upper.level);
  const meta = [
    ...metaRows(cell, position, figures),
    ...aheadRows(cell, past.offset),
    ...levelRows(cell, level),
    ...conversionRows(cell, level, unconvertedFrom(lower) ?? unconvertedFrom(upper)),
    stageRow(cell, undefined),
  ];
  const items = theirs.rows.filter(({ key }) => isLaidOutByKey(key));
  for (const row of [...own.rows, ...items, ...gone, ...taken, ...meta]) rows.set(row.key, row);

  const clear = [...own.clear, ...theirs.clear.filter(({ from }) => isLaidOutByKey(from))];
  return { clear, rows: [...rows.values()], taken, past };
}

/** The first key of a cell that may hold a sorted set with order rows. */
function unconvertedFrom({ level, range, data }: MergeSide): Key | undefined {
  if (level < levelFor.largeCollections) return range.from;
  const from = data.unconvertedFrom;
  return from === undefined || (range.to !== undefined && from >= range.to) ? undefined : from;
}
