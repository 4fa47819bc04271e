import {
  type Bytes,
  bytesOfKey,
  encode,
  f64,
  type Key,
  levelFor,
  parse,
  record,
  varint,
} from '../../../foundation/base/index.ts';
import type { LogPosition } from '../cellState.ts';
import type { LogPlace } from '../changeLog/changeChunk.ts';
import type { StateFigures } from '../figures.ts';
import { type MergeStage, stage } from '../mergeStage.ts';
import { metaPrefix } from '../stateRanges.ts';
import type { CellRow } from './cellRow.ts';

/** The position and the figures of a checkpoint. */
export const metaRow = record({
  epoch: varint,
  index: varint,
  timeMs: f64,
  version: f64,
  keys: varint,
  bytes: varint,
});
export const emptyMeta = { epoch: 0, index: 0, timeMs: 0, version: 0, keys: 0, bytes: 0 };
/** Suffix of the row with the first key that is not counted yet. The row is missing if all keys are counted. */
export const uncountedSuffix = 'u';
/**
 * Suffix of the row that tells how far positions in the change feed are ahead of log indexes. The row is missing if
 * they are equal.
 */
export const aheadSuffix = 'p';
/** Suffix of the row with the merge stage. */
export const stageSuffix = 'm';
/** Suffix of the row with the first version of the last net change that took effect. */
export const lastChangeSuffix = 'n';
/** Suffix of the row with the feature level of the cell. The row is missing at level 0. */
const levelSuffix = 'l';

/** The rows with the position and the figures of a checkpoint. */
export function metaRows(cell: string, position: LogPosition, figures: StateFigures): [CellRow, CellRow] {
  const key = metaPrefix(cell);
  const { uncountedFrom } = figures;
  const uncounted = uncountedFrom === undefined ? undefined : bytesOfKey(uncountedFrom);
  return [
    { key, value: encode(metaRow, { ...position, ...figures }) },
    { key: key + uncountedSuffix, value: uncounted },
  ];
}

/** The row with the offset of positions, or none if it is 0. */
export function aheadRows(cell: string, ahead: number): CellRow[] {
  return ahead === 0 ? [] : [{ key: metaPrefix(cell) + aheadSuffix, value: encode(varint, ahead) }];
}

export function lastChangeRows(cell: string, version: number): CellRow[] {
  return version === 0 ? [] : [{ key: metaPrefix(cell) + lastChangeSuffix, value: encode(varint, version) }];
}

/** The row with the feature level of the cell, or none at level 0. */
export function levelRows(cell: string, level: number): CellRow[] {
  return level === 0 ? [] : [{ key: levelKey(cell), value: encode(varint, level) }];
}

/** The row with the key at which the conversion of sorted sets continues. It is removed at the end. */
export function conversionRows(cell: string, level: number, from: Key | undefined): CellRow[] {
  if (level < levelFor.largeCollections) return [];
  return [{ key: conversionKey(cell), value: from === undefined ? undefined : bytesOfKey(from) }];
}

export function conversionKey(cell: string): Key {
  return `${metaPrefix(cell)}c`;
}

export function levelKey(cell: string): Key {
  return metaPrefix(cell) + levelSuffix;
}

/** The feature level in the rows of a snapshot, or 0 if they do not contain it. */
export function levelInRows(cell: string, rows: readonly { readonly key: Key; readonly value: Bytes }[]): number {
  const key = levelKey(cell);
  const level = numberIn(rows.find((row) => row.key === key)?.value);
  return level === 'damaged' ? 0 : level;
}

/** The number in a row. The row is missing if the number is 0. */
export function numberIn(row: Bytes | undefined | 'damaged'): number | 'damaged' {
  if (row === undefined || row === 'damaged') return row ?? 0;
  const parsed = parse(varint, row);
  return parsed.ok ? parsed.value : 'damaged';
}

/** The place of a checkpoint in the change log. Undefined if its rows are damaged. */
export function logPlaceIn(cell: string, get: (key: Key) => Bytes | undefined | 'damaged'): LogPlace | undefined {
  const row = get(metaPrefix(cell));
  const meta = row instanceof Uint8Array ? parse(metaRow, row) : undefined;
  const ahead = numberIn(get(metaPrefix(cell) + aheadSuffix));

  return meta?.ok && ahead !== 'damaged' ? { index: meta.value.index + ahead, version: meta.value.version } : undefined;
}

export function stageIn(row: Bytes | undefined | 'damaged'): MergeStage | undefined | 'damaged' {
  if (row === undefined || row === 'damaged') return row;
  const parsed = parse(stage, row);
  return parsed.ok ? parsed.value : 'damaged';
}

export function stageRow(cell: string, now: MergeStage | undefined): CellRow {
  return { key: metaPrefix(cell) + stageSuffix, value: now === undefined ? undefined : encode(stage, now) };
}

/** The figures of a merged cell: log time and minimum version are the higher ones of the two. */
export function unitedFigures(lower: StateFigures, upper: StateFigures): StateFigures {
  const isCounted = lower.uncountedFrom === undefined;
  return {
    timeMs: Math.max(lower.timeMs, upper.timeMs),
    version: Math.max(lower.version, upper.version),
    keys: lower.keys + (isCounted ? upper.keys : 0),
    bytes: lower.bytes + (isCounted ? upper.bytes : 0),
    uncountedFrom: lower.uncountedFrom ?? upper.uncountedFrom,
  };
}
