import {
  bool,
  encode,
  type Infer,
  list,
  oneOf,
  parse,
  record,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { type CellRow, type RowReader, restoreRows, slotA, slotRow } from '../state/index.ts';
import { type CellConfig, cellConfig } from './cellConfig.ts';
import { ballot, noBallot } from './consensus/ballot.ts';
import { entry } from './consensus/entry.ts';
import { trimPositionKey } from './storage/journalTrim.ts';

/**
 * The records that a replica writes to the journal, in order. Replayed after a checkpoint, they restore its promise,
 * its accepted ballot and its log. Tags are never reused.
 */
export const journalRecord = union({
  promise: variant(1, { cell: text, epoch: varint, ballot }),
  /** The ballot's whole log from `first` on, in one record, so that a crash cannot leave half of it. */
  sync: variant(2, { cell: text, epoch: varint, ballot, first: varint, chosen: varint, entries: list(entry) }),
  /** Entries appended in the ballot of the last `sync`. */
  accept: variant(3, { cell: text, epoch: varint, first: varint, chosen: varint, entries: list(entry) }),
  /** Entries that others reported as chosen. `isReplacing`: they replaced accepted ones, whose vote is void. */
  learned: variant(4, { cell: text, epoch: varint, first: varint, isReplacing: bool, entries: list(entry) }),
  /** The epoch began after the stop-sign of the previous one, which was chosen. */
  epoch: variant(5, { cell: text, epoch: varint, start: varint }),
});
export type JournalRecord = Infer<typeof journalRecord>;

/**
 * The position of a cell's checkpoint, committed together with the rows of the state. 'installing': the rows are those
 * of an incomplete snapshot. 'damaged': synced records were lost, so the replica may have lost promises. 'gone': the
 * replica was removed.
 */
export const checkpointRow = record({
  status: oneOf(['whole', 'installing', 'damaged', 'gone']),
  config: cellConfig,
  /** The first index of the epoch. */
  start: varint,
  /** The last index that is applied in the rows. */
  index: varint,
  promise: ballot,
  accepted: ballot,
  /** An earlier replica here, which was removed, may have voted in epochs up to this one. */
  votesAbove: varint,
});
export type CheckpointRow = Infer<typeof checkpointRow>;

/** The checkpoint of a replica that has no state yet. */
export function emptyCheckpoint(config: CellConfig, votesAbove: number): CheckpointRow {
  return { status: 'installing', config, start: 1, index: 0, promise: noBallot, accepted: noBallot, votesAbove };
}

/** The rows that mark a replica as removed. It may have voted in epochs up to `votesAbove`. */
export function goneRows(config: CellConfig, votesAbove: number): CellRow[] {
  const gone: CheckpointRow = { ...emptyCheckpoint(config, votesAbove), status: 'gone' };
  return [
    { key: checkpointKey(config.cell), value: encode(checkpointRow, gone) },
    { key: trimPositionKey(config.cell), value: undefined },
    slotRow(config.cell, slotA),
  ];
}

export const checkpointPrefix = 'c';

export function checkpointKey(cell: string): string {
  return checkpointPrefix + cell;
}

/**
 * The checkpoint of each cell that this disk holds or held: 'unknown' for an unreadable one, undefined if the list is
 * damaged.
 */
export function checkpointsIn(storage: RowReader): readonly (CheckpointRow | 'unknown')[] | undefined {
  const found: (CheckpointRow | 'unknown')[] = [];
  const isWhole = restoreRows(storage, checkpointPrefix, (_, bytes) => {
    const row = parse(checkpointRow, bytes);
    found.push(row.ok ? row.value : 'unknown');
    return true;
  });
  return isWhole ? found : undefined;
}

/**
 * The feature level of the program that began the system, written with the first cell. Missing on peers that joined
 * later, and if an earlier version began it.
 */
export const originLevelKey = 'o/level';

/** That level, if this disk knows it. */
export function originLevelIn(storage: RowReader): number | undefined {
  const row = storage.get(originLevelKey);
  const level = row === undefined || row === 'damaged' ? undefined : parse(varint, row);
  return level?.ok ? level.value : undefined;
}
