import { type Bytes, type Key, parse, prefixRange, type Range } from '../../../foundation/base/index.ts';
import {
  itemCodec,
  itemPrefix,
  layoutIn,
  logicalKey,
  metaPrefix,
  metaRow,
  placed,
  rangesInSlot,
  rowsInSlot,
  type SlotLayout,
  slotA,
  slotKey,
  slotRanges,
  stateRanges,
  uncountedSuffix,
} from '../../state/index.ts';
import { rangeOfConfig } from '../cellConfig.ts';
import {
  type CheckpointRow,
  checkpointPrefix,
  checkpointRow,
  type JournalRecord,
  journalRecord,
} from '../journalRecords.ts';
import { positionIn, trimmedKey, trimPositionKey } from './journalTrim.ts';

/** The data of a peer that is not running: the rows of its engine and the records of its journal. */
interface OfflineData {
  get(key: Key): Bytes | undefined | 'damaged';
  rows(range: Range): Iterable<{ readonly key: Key; readonly value: Bytes | 'damaged' }>;
  readonly records: readonly { readonly position: number; readonly bytes: Bytes }[];
}

/** The data that one replica left on disk. */
export interface CellRemains {
  readonly checkpoint: CheckpointRow;
  readonly slot: SlotLayout;
  readonly keys: number;
  readonly bytes: number;
  readonly damagedRows: number;
  /** The number of rows that the checkpoint counts and that are missing; negative if there are too many. */
  readonly missingKeys: number;
  /** The epoch and the last index that the journal reaches. */
  readonly epoch: number;
  readonly end: number;
  /** The members in that epoch. */
  readonly members: CheckpointRow['config']['members'];
  /** A record is missing, so the journal cannot be replayed beyond that point. */
  readonly isBroken: boolean;
}

export interface Examination {
  readonly cells: readonly CellRemains[];
  /** Cells whose replica was removed. */
  readonly gone: readonly string[];
  /** The number of checkpoint rows with an invalid checksum. */
  readonly damagedCheckpoints: number;
  /** The number of valid records that this version does not know. */
  readonly unknownRecords: number;
  /** The position up to which the journal was not needed any more. Damage below it does not matter. */
  readonly trimmedTo: number;
  /**
   * The position up to which the journal was synced at least, according to the checkpoints. A journal that ends before
   * it has lost records.
   */
  readonly syncedTo: number;
}

/** Reads everything that the replicas of a peer left, row by row and record by record. */
export function inspectCells(offlineData: OfflineData): Examination {
  const found: CheckpointRow[] = [];
  let damagedCheckpoints = 0;
  for (const { value } of offlineData.rows(prefixRange(checkpointPrefix))) {
    const row = value === 'damaged' ? undefined : parse(checkpointRow, value);
    if (row?.ok) found.push(row.value);
    else damagedCheckpoints++;
  }

  const trails = new Map(
    found.filter(({ status }) => status !== 'gone').map((row) => [row.config.cell, new Trail(row)] as const),
  );
  let unknownRecords = 0;
  const needless = new Map(
    [...trails.keys()].map((cell) => [cell, positionIn(offlineData.get(trimPositionKey(cell)))]),
  );

  for (const { position, bytes } of offlineData.records) {
    const record = parse(journalRecord, bytes);
    if (!record.ok) unknownRecords++;
    else if (position > (needless.get(record.value.cell) ?? 0)) trails.get(record.value.cell)?.follow(record.value);
  }

  const cells = [...trails.values()].map((trail) => cellRemains(offlineData, trail));
  const gone = found.filter(({ status }) => status === 'gone').map(({ config }) => config.cell);
  const trimmedTo = positionIn(offlineData.get(trimmedKey));
  return { cells, gone, damagedCheckpoints, unknownRecords, trimmedTo, syncedTo: Math.max(0, ...needless.values()) };
}

function cellRemains(offlineData: OfflineData, { checkpoint, epoch, end, members, isBroken }: Trail): CellRemains {
  const { config } = checkpoint;
  const slotRow = offlineData.get(slotKey(config.cell));
  const slot = (slotRow === 'damaged' ? undefined : layoutIn(slotRow)) ?? slotA;
  let keys = 0;
  let bytes = 0;
  let damagedItems = 0;
  const [items, ...others] = stateRanges(config.cell, rangeOfConfig(config));

  for (const part of slotRanges(slot, items!)) {
    for (const { key, value } of offlineData.rows(placed(part))) {
      const item = value === 'damaged' ? undefined : itemCodec.decode(value);
      if (item === undefined) damagedItems++;
      else {
        keys++;
        bytes += logicalKey(part.slot, key).length - itemPrefix.length + item.valueLength;
      }
    }
  }

  let damagedRows = damagedItems + (slotRow === 'damaged' ? 1 : 0);
  for (const range of rangesInSlot(slot, others)) {
    for (const { value } of offlineData.rows(range)) if (value === 'damaged') damagedRows++;
  }

  const missingKeys = (countedIn(offlineData, config.cell, slot) ?? keys + damagedItems) - keys - damagedItems;
  return { checkpoint, slot, keys, bytes, damagedRows, missingKeys, epoch, end, members, isBroken };
}

/** The number of keys that a checkpoint counts; undefined if it has not counted all of them. */
function countedIn(offlineData: OfflineData, cell: string, slot: SlotLayout): number | undefined {
  const at = metaPrefix(cell);
  const rows = [at, at + uncountedSuffix].map((key) => ({ key, value: undefined }));
  const [meta, uncounted] = rowsInSlot(slot, rows).map(({ key }) => offlineData.get(key));
  if (uncounted !== undefined || meta === 'damaged') return undefined;
  const parsed = meta === undefined ? undefined : parse(metaRow, meta);
  return parsed?.ok ? parsed.value.keys : 0;
}

/** Follows the records of a cell from its checkpoint on, like a replica does at its start. */
class Trail {
  readonly checkpoint: CheckpointRow;
  epoch: number;
  end: number;
  members: CellRemains['members'];
  /** The members that the last stop-sign names for the next epoch. */
  #nextMembers: CellRemains['members'] | undefined;
  isBroken = false;

  constructor(checkpoint: CheckpointRow) {
    this.checkpoint = checkpoint;
    this.epoch = checkpoint.config.epoch;
    this.end = checkpoint.index;
    this.members = checkpoint.config.members;
  }

  follow(record: JournalRecord): void {
    if (this.isBroken || record.epoch < this.epoch || record.kind === 'promise') return;
    if (record.kind === 'epoch') {
      if (record.epoch === this.epoch) return;
      this.isBroken = record.start - 1 > this.end;
      if (this.isBroken) return;
      this.epoch = record.epoch;
      this.members = this.#nextMembers ?? this.members;
      return;
    }

    this.isBroken = record.epoch > this.epoch || record.first > this.end + 1;
    const end = record.first + record.entries.length - 1;
    if (this.isBroken) return;

    this.end = Math.max(this.checkpoint.index, end);
    const last = record.entries.at(-1);
    if (last !== undefined) this.#nextMembers = 'config' in last ? last.config.members : undefined;
  }
}
