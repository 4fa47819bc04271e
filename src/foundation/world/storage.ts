import type { Bytes, Key, Range } from '../base/index.ts';
import { event, port } from '../component/index.ts';

/** A position in the journal: the end of a record. It grows with every append, also across restarts. */
export type JournalPosition = number;

/** A key and its value. */
export interface Row {
  readonly key: Key;
  readonly value: Bytes;
}

/**
 * Changes that are applied together or not at all: first the deletions of ranges, then the rows. A row with the value
 * undefined is deleted.
 */
export interface Batch {
  readonly clear: readonly Range[];
  readonly rows: readonly { readonly key: Key; readonly value: Bytes | undefined }[];
}

/** A scan ends before the row that would exceed either limit. The first row is always returned. */
export interface ScanLimit {
  readonly rowsMax: number;
  /** Total length of the keys and values. */
  readonly bytesMax: number;
}

/** Rows of a range, in the order of the scan. */
export interface Scan {
  readonly rows: readonly Row[];
  /** True if a limit ended the scan. Continue after the last row. */
  readonly more: boolean;
}

/**
 * A state of the engine that later commits do not change. Close it after use: an open snapshot keeps old pages on the
 * disk.
 */
export interface Snapshot {
  scan(range: Range, limit: ScanLimit): Scan | 'damaged';
  close(): void;
}

/** A record that was read from the journal. */
export interface JournalRecord {
  /** The end of the record, as `append` returned it. */
  readonly position: JournalPosition;
  readonly bytes: Bytes;
}

/** The content of the journal when the folder was opened. */
export interface Recovery {
  /**
   * The valid records in the order of their appends, including those after a damaged one. Space is freed in whole
   * segments, so some trimmed records may still be included: skip what is no longer needed.
   */
  readonly records: readonly JournalRecord[];
  /**
   * End of the last damaged record that has a valid one after it; 0 if there is none. Synced data was lost there. An
   * incomplete record at the end does not count: it was never synced.
   */
  readonly damagedUpTo: JournalPosition;
}

/**
 * The disk of one peer: a journal that records everything first, and an ordered engine for the state. Reads return the
 * state of the last commit that was reported. Every record and row has a checksum.
 */
export interface Storage {
  /**
   * Appends a copy of a record and returns its end. The records of a turn are written and synced together, then
   * `Durability.durable` follows.
   */
  append(record: Bytes): JournalPosition;
  /** The end of the last record. */
  readonly end: JournalPosition;
  /**
   * Bytes that are appended but not synced yet. They wait in memory, without a limit, while the disk hangs or is full:
   * check this number before you accept more work.
   */
  readonly waitingBytes: number;
  /**
   * The disk is full but for the space that was reserved for deletes: appends and commits still succeed, and should
   * only remove data. Missing if a storage reserves nothing.
   */
  readonly isOnReserve?: boolean;
  /** Declares that records that end at or before this position are no longer needed. Their space may be freed. */
  trim(upTo: JournalPosition): void;
  /** Returns the content of the journal at opening. A second call returns no records. */
  recover(): Recovery;

  /** The row's value, or 'damaged' if its checksum does not match. The returned bytes never change. */
  get(key: Key): Bytes | undefined | 'damaged';
  /** The rows of the range in order, or 'damaged' if the checksum of one does not match. */
  scan(range: Range, limit: ScanLimit): Scan | 'damaged';
  /** Like `scan`, from the last row to the first. */
  scanDown(range: Range, limit: ScanLimit): Scan | 'damaged';
  /**
   * Applies a batch atomically, syncs it, and then reports the returned ticket with `Durability.committed`. Commits
   * keep their order.
   */
  commit(batch: Batch): number;
  /** The state of the last commit that was reported. */
  snapshot(): Snapshot;
  /** Bytes that the journal and the engine use on the disk. */
  sizeBytes(): { readonly journalBytes: number; readonly engineBytes: number };
}

/** Reports of the disk: what is safe, and what failed. */
export const Durability = port('durability', {
  indications: {
    /** Every record that ends at or before the position survives a power loss. */
    durable: event<{ readonly upTo: JournalPosition }>(),
    committed: event<{ readonly ticket: number }>(),
    /** A write or a sync failed. Nothing more becomes durable: stop the peer and start it again. */
    failed: event<{ readonly reason: string }>(),
    /** The disk is full. Appends wait and are retried; `resumed` follows when there is space again. */
    full: event<{ readonly reason: string }>(),
    resumed: event<void>(),
  },
});
