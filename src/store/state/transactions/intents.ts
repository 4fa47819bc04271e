import {
  assert,
  type Bytes,
  contains,
  copyBytes,
  type Key,
  must,
  type Range,
  StringHashMap,
} from '../../../foundation/base/index.ts';
import {
  bytesOfRecord,
  type Footprint,
  type Intended,
  partOfRecord,
  recordOf,
  type TransactionName,
  type TransactionRecord,
} from '../../command/index.ts';
import type { SplitOff } from '../cellState.ts';
import { intendedOverheadBytes, overdueMax, overdueMs, transactionKeepMs, transactionsMax } from '../limits.ts';
import { transactionPrefix } from '../stateRanges.ts';
import type { CellRow } from '../storage/cellRow.ts';

/** A record, and its state in the engine. */
interface Known {
  record: TransactionRecord;
  /** It has a row in the engine, or gets one with the current commit. */
  isStored: boolean;
  /** The row in the engine is outdated. */
  isChanged: boolean;
  /** Memory of its write intents. */
  bytes: number;
}

/**
 * Transactions over several cells as this cell knows them, and their locks here. All of it is replicated state that
 * changes only through the log. So no lock is lost when the leader changes, and checkpoints, snapshots and splits
 * include it.
 */
export class Intents {
  readonly #records = new StringHashMap<Known>();
  /**
   * The transaction with an exclusive lock on a key: it will write the key, or has read it and the key expires. Not
   * sorted, because few keys are locked and ranges are rarely checked.
   */
  readonly #owners = new StringHashMap<string>();
  /** The transactions with a shared lock on a key, because they have read it. */
  readonly #readers = new StringHashMap<ReadonlySet<string>>();
  readonly #ranges = new StringHashMap<readonly Range[]>();
  #prepared = 0;
  #votes = 0;
  #bytes = 0;
  /** Log time at which the first cancellation record can be dropped. None can be dropped earlier. */
  #barsEndMs = Number.POSITIVE_INFINITY;
  /** How many overdue transactions were skipped at the last report. */
  #reported = 0;
  /**
   * Removed records that may have a row in the engine. Most records exist only between two checkpoints and have none.
   */
  readonly #gone = new Set<string>();

  /** Nothing is locked. */
  get isFree(): boolean {
    return this.#prepared === 0;
  }

  get isFull(): boolean {
    return this.#records.size >= transactionsMax;
  }

  /** Transactions with a yes vote that are not decided yet. */
  get undecided(): number {
    return this.#prepared;
  }

  /** The lowest version that one of those can get; Infinity without any. */
  get lowestUndecided(): number {
    if (this.isFree) return Infinity;
    return this.records.reduce(
      (least, { state, version }) => (state === 'prepared' ? Math.min(least, version) : least),
      Infinity,
    );
  }

  /** Number of yes votes since the peer started. */
  get votes(): number {
    return this.#votes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get records(): readonly TransactionRecord[] {
    return [...this.#records.values()].map(({ record }) => record);
  }

  get(id: string): TransactionRecord | undefined {
    return this.#records.get(id)?.record;
  }

  /** An undecided transaction that blocks an operation with that footprint (TX-10). */
  blocking({ reads, ranges, writes, clears }: Footprint): TransactionRecord | undefined {
    if (this.isFree) return undefined;
    let holder = clears ? this.#anybody() : undefined;
    for (let i = 0; holder === undefined && i < reads.length; i++) holder = this.#owners.get(reads[i]!);
    for (let i = 0; holder === undefined && i < ranges.length; i++) holder = this.#ownerIn(ranges[i]!);
    for (let i = 0; holder === undefined && i < writes.length; i++) holder = this.#holderOf(writes[i]!);
    return holder === undefined ? undefined : this.get(holder);
  }

  /** Whether a transaction is undecided that was voted for between these log times. */
  hasUndecidedBetween(fromMs: number, toMs: number): boolean {
    return this.records.some(({ state, sinceMs }) => state === 'prepared' && sinceMs > fromMs && sinceMs <= toMs);
  }

  /** Whether no transaction has locked the key, so that it may be written. */
  admits(key: Key): boolean {
    return this.isFree || this.#holderOf(key) === undefined;
  }

  add(record: TransactionRecord): void {
    const { id } = record.name;
    const known = { record, isStored: this.#gone.delete(id), isChanged: true, bytes: sizeOfIntended(record) };
    const before = this.#records.set(id, known);
    assert(before === undefined, 'TX-9: a second vote takes the place of the first');
    if (record.state === 'prepared') this.#lock(id, known);
    if (record.state === 'barred') this.#barsEndMs = Math.min(this.#barsEndMs, endOf(record));
  }

  /**
   * Delivers the outcome of a transaction and releases its locks. Returns its write intents. Undefined if it was
   * decided before or is not known.
   */
  settle(id: string, version: number): Intended | undefined {
    const known = this.#records.get(id);
    if (known?.record.state !== 'prepared') return undefined;

    const { record } = known;
    assert(version === 0 || version >= record.version, 'TX-11: a transaction is older than one of its votes');
    this.#unlock(id, known);
    if (version === 0) this.#drop(id, known);
    else known.record = committed(record, version);
    known.isChanged = true;
    return record;
  }

  forget(id: string): void {
    const known = this.#records.get(id);
    assert(known?.record.state === 'committed', 'TX-12: what is not done everywhere is forgotten');
    this.#drop(id, known);
  }

  #drop(id: string, { isStored }: Known): void {
    this.#records.delete(id);
    if (isStored) this.#gone.add(id);
  }

  /** Whether all transactions that were voted for up to that log time are decided. */
  isDecidedUpTo(timeMs: number): boolean {
    if (this.isFree) return true;
    for (const { record } of this.#records.values())
      if (record.state === 'prepared' && record.sinceMs <= timeMs) return false;
    return true;
  }

  /** Drops cancellation records for which no vote can arrive any more. */
  sweep(timeMs: number): void {
    if (timeMs <= this.#barsEndMs) return;
    this.#barsEndMs = Number.POSITIVE_INFINITY;
    for (const [id, known] of this.#records) {
      const { record } = known;
      if (record.state !== 'barred') continue;
      if (timeMs > endOf(record)) this.#drop(id, known);
      else this.#barsEndMs = Math.min(this.#barsEndMs, endOf(record));
    }
  }

  /**
   * Some of the transactions that need attention: undecided for too long, or committed so long ago that their outcome
   * is no longer queried. Each call returns others, because there may be many that cannot be finished now.
   */
  overdue(nowMs: number): TransactionName[] {
    const overdue: TransactionName[] = [];
    for (const { record } of this.#records.values()) {
      const { name, state, sinceMs } = record;
      const dueMs = state === 'prepared' ? sinceMs + overdueMs : state === 'committed' ? endOf(record) : Infinity;
      if (nowMs > dueMs) overdue.push(name);
    }

    if (overdue.length <= overdueMax) return overdue;

    this.#reported = (this.#reported + overdueMax) % overdue.length;
    return [...overdue.slice(this.#reported), ...overdue.slice(0, this.#reported)].slice(0, overdueMax);
  }

  /** Keeps only what concerns the keys below `from`, and adds the rest to the rows of a commit. */
  splitAt({ cell, from }: SplitOff, range: Range, rows: CellRow[]): void {
    const prefix = transactionPrefix(cell);
    for (const [id, known] of [...this.#records]) {
      const { record } = known;
      if (record.state === 'prepared') this.#unlock(id, known);
      this.#drop(id, known);

      const upper = partOfRecord(record, { from, to: range.to });
      if (upper !== undefined) rows.push({ key: prefix + id, value: bytesOfRecord(upper) });

      const lower = partOfRecord(record, { from: range.from, to: from });
      if (lower !== undefined) this.add(lower);
    }
  }

  /** The rows of the records that changed since the last call. Undefined for removed ones. */
  freeze(prefix: Key, rows: CellRow[]): void {
    for (const id of this.#gone) rows.push({ key: prefix + id, value: undefined });
    this.#gone.clear();
    for (const [id, known] of this.#records) {
      if (!known.isChanged) continue;

      const value = bytesOfRecord(known.record);
      rows.push({ key: prefix + id, value });

      // The write intents are views of a log entry, which the log may drop from now on.
      if (known.record.state === 'prepared') known.record = must(recordOf(value), 'a record cannot be read');
      known.isStored = true;
      known.isChanged = false;
    }
  }

  clear(): void {
    this.#records.clear();
    this.#owners.clear();
    this.#readers.clear();
    this.#ranges.clear();
    this.#gone.clear();
    this.#prepared = 0;
    this.#bytes = 0;
    this.#barsEndMs = Number.POSITIVE_INFINITY;
  }

  /** Restores a record from its row. Returns false if the row is invalid. */
  restore(id: string, row: Bytes): boolean {
    const record = recordOf(copyBytes(row));
    if (record?.name.id !== id) return false;

    this.add(record);
    const known = must(this.#records.get(id), 'a record that was added is not known');
    known.isStored = true;
    known.isChanged = false;
    return true;
  }

  #lock(id: string, { record, bytes }: Known): void {
    const { sharedKeys, sharedRanges, ownKeys } = record;
    for (const key of ownKeys) {
      const holder = this.#owners.set(key, id) ?? this.#readerOf(key);
      assert(holder === undefined, 'TX-10: a key is locked twice');
    }

    for (const key of sharedKeys) this.#readers.set(key, new Set(this.#readers.get(key)).add(id));
    if (sharedRanges.length > 0) this.#ranges.set(id, sharedRanges);
    this.#prepared++;
    this.#votes++;
    this.#bytes += bytes;
  }

  #unlock(id: string, { record, bytes }: Known): void {
    const { sharedKeys, sharedRanges, ownKeys } = record;
    for (const key of ownKeys) this.#owners.delete(key);
    for (const key of sharedKeys) {
      const rest = new Set(this.#readers.get(key));
      rest.delete(id);
      if (rest.size === 0) this.#readers.delete(key);
      else this.#readers.set(key, rest);
    }

    if (sharedRanges.length > 0) this.#ranges.delete(id);
    this.#prepared--;
    this.#bytes -= bytes;
  }

  #holderOf(key: Key): string | undefined {
    return this.#owners.get(key) ?? this.#readerOf(key);
  }

  #readerOf(key: Key): string | undefined {
    const reader = this.#readers.size === 0 ? undefined : firstIn(this.#readers.get(key));
    if (reader !== undefined || this.#ranges.size === 0) return reader;
    for (const [id, ranges] of this.#ranges) if (ranges.some((range) => contains(range, key))) return id;
    return undefined;
  }

  #ownerIn(range: Range): string | undefined {
    for (const [key, id] of this.#owners) if (contains(range, key)) return id;
    return undefined;
  }

  #anybody(): string | undefined {
    for (const [id, { record }] of this.#records) if (record.state === 'prepared') return id;
    return undefined;
  }
}

const none: readonly never[] = [];

/** The rest of a committed record. Every field is named, because spreading costs ten times as much. */
function committed({ name, sinceMs }: TransactionRecord, version: number): TransactionRecord {
  const state = 'committed';
  const sharedKeys = none;
  const sharedRanges = none;
  const ownKeys = none;
  return { name, state, version, sinceMs, sharedKeys, sharedRanges, ownKeys, writes: none, elements: none };
}

/** After this log time no cell votes for the transaction any more, and its outcome is no longer queried. */
function endOf({ name }: TransactionRecord): number {
  return name.beganMs + transactionKeepMs;
}

/** Approximate memory of the write intents. */
export function sizeOfIntended({ writes, elements, changes = none }: Intended): number {
  let size = (writes.length + elements.length) * intendedOverheadBytes;
  for (const { key, value } of writes) size += key.length + (value?.length ?? 0);
  for (const { owner, name, value } of elements) size += owner.length + name.length + (value?.length ?? 0);
  for (const { key, value, cause } of changes) size += intendedOverheadBytes + key.length + value.length + cause.length;
  return size;
}

function firstIn(ids: ReadonlySet<string> | undefined): string | undefined {
  for (const id of ids ?? []) return id;
  return undefined;
}
