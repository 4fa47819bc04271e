import { crc32 } from 'node:zlib';
import { open } from 'lmdb';
import { assert, type Bytes, bytesIn, checksum, heapBytesMax, type Key, type Range } from '../../base/index.ts';
import { type Batch, type Row, rowKeyBytesMax, type Scan, type ScanLimit, type Snapshot } from '../index.ts';
import { snapshotsOpenMax } from './limits.ts';
import { type Database, engineKeyOf, rowsIn, type SealedRow, type Transaction } from './rowTree.ts';

const checksumBytes = 4;

/** The engine gets the bytes of a key, one for each character. */
const keyEncoder = {
  writeKey: (key: string, target: Buffer, at: number): number => at + target.write(key, at, 'latin1'),
  readKey: (source: Buffer, from: number, to: number): string => source.toString('latin1', from, to),
};

/**
 * Opens the engine's files. `overlappingSync` is off, so that a commit is synced before it is reported.
 * `eventTurnBatching` is off, because it creates promises that nothing handles: a failed commit would end the process.
 * `noMemInit` stays off: it would save 6 % of the time of a large batch, but write freed memory of the process, such as
 * passwords, to the disk.
 */
export function openDatabase(path: string, { readOnly } = { readOnly: false }): Database {
  const turns = { eventTurnBatching: false };
  const options = {
    path,
    encoding: 'binary',
    keyEncoder,
    overlappingSync: false,
    maxDbs: 1,
    maxReaders: snapshotsOpenMax,
    readOnly,
    ...turns,
  } as const;
  return open<Bytes, string>(options);
}

/** The bytes of the pages that hold rows. The other pages of the engine's file are free. */
export function usedBytesOf(database: Database): number {
  const stats = database.getStats() as Record<
    'pageSize' | 'treeBranchPageCount' | 'treeLeafPageCount' | 'overflowPages',
    number
  >;
  return stats.pageSize * (stats.treeBranchPageCount + stats.treeLeafPageCount + stats.overflowPages);
}

/** The error for a folder in which only the engine's file is missing. */
export function engineMissing(folder: string): string {
  return (
    `${folder} has lost its data, because the file state/data.mdb is missing: start a new peer with an empty folder and --join, ` +
    'and it gets the data from the others. If there are no others, restore a backup'
  );
}

let sealBuffer = Buffer.alloc(0);

/** The stored bytes of a row: the checksum of the value, then the value. They are valid until the next call. */
export function sealRow(value: Bytes): Buffer {
  const length = checksumBytes + value.length;
  if (length > sealBuffer.length) sealBuffer = Buffer.allocUnsafeSlow(length);

  sealBuffer.writeUInt32LE(checksumOf(value), 0);
  sealBuffer.set(value, checksumBytes);
  return sealBuffer.subarray(0, length);
}

/** The platform's function would first move a short array out of the heap. */
function checksumOf(value: Bytes): number {
  return value.length <= heapBytesMax ? checksum(value) : crc32(value);
}

function openRow(sealed: Buffer): Bytes | 'damaged' {
  if (sealed.length < checksumBytes) return 'damaged';

  const isShort = sealed.length <= heapBytesMax;
  const value = isShort
    ? bytesIn(sealed, checksumBytes, sealed.length)
    : new Uint8Array(sealed.buffer, sealed.byteOffset + checksumBytes, sealed.length - checksumBytes);
  return checksumOf(value) === sealed.readUInt32LE(0) ? value : 'damaged';
}

/** A read transaction that several views share. It ends when the last of them is closed. */
interface Pin {
  readonly transaction: Transaction;
  views: number;
}

/** Reads from one state of the engine, which does not change until the view is closed. */
export class EngineView implements Snapshot {
  readonly #database: Database;
  readonly #pin: Pin;
  #isOpen = true;

  private constructor(database: Database, pin: Pin) {
    this.#database = database;
    this.#pin = pin;
    pin.views++;
  }

  /** The state of the last commit. */
  static latest(database: Database): EngineView {
    // Without the reset, the transaction of an earlier read would be reused, and with it an older state.
    database.resetReadTxn();
    return new EngineView(database, { transaction: database.useReadTransaction(), views: 0 });
  }

  /** Another view of the same state, which is closed separately. */
  share(): EngineView {
    return new EngineView(this.#database, this.#pin);
  }

  get(key: Key): Bytes | undefined | 'damaged' {
    if (key.length > rowKeyBytesMax) return undefined;
    const sealed = this.#database.get(engineKeyOf(key), { transaction: this.#pin.transaction });
    return sealed === undefined ? undefined : openRow(sealed as Buffer);
  }

  scan(range: Range, limit: ScanLimit): Scan | 'damaged' {
    return this.#take(range, false, limit);
  }

  scanDown(range: Range, limit: ScanLimit): Scan | 'damaged' {
    return this.#take(range, true, limit);
  }

  /** Returns the rows one by one, including those whose checksum does not match. */
  *rows(range: Range): Generator<{ readonly key: Key; readonly value: Bytes | 'damaged' }> {
    for (const { key, sealed } of this.#walk(range, false, true)) yield { key, value: openRow(sealed) };
  }

  /** The first keys of a range. */
  keys(range: Range, countMax: number): readonly Key[] {
    const keys: Key[] = [];
    for (const { key } of this.#walk(range, false, false)) if (keys.push(key) === countMax) break;

    return keys;
  }

  close(): void {
    if (this.#isOpen && --this.#pin.views === 0) this.#pin.transaction.done();
    this.#isOpen = false;
  }

  #take(range: Range, isDown: boolean, limit: ScanLimit): Scan | 'damaged' {
    assert(this.#isOpen, 'a snapshot is read after it was closed');

    const rows: Row[] = [];
    let bytes = 0;
    for (const { key, sealed } of this.#walk(range, isDown, true)) {
      bytes += key.length + sealed.length - checksumBytes;
      if (rows.length > 0 && (rows.length >= limit.rowsMax || bytes > limit.bytesMax)) return { rows, more: true };
      const value = openRow(sealed);
      if (value === 'damaged') return 'damaged';
      rows.push({ key, value });
    }

    return { rows, more: false };
  }

  #walk(range: Range, isDown: boolean, hasValues: boolean): Iterable<SealedRow> {
    return rowsIn({ database: this.#database, transaction: this.#pin.transaction, isDown, hasValues }, range);
  }
}

/** Throws if the engine cannot store the batch. */
export function checkBatch(batch: Batch): void {
  for (const { key } of batch.rows) {
    assert(key.length <= rowKeyBytesMax, () => `the key of a row has ${key.length} bytes: too long`);
  }
}
