import {
  type Bytes,
  bytes,
  checksum,
  encode,
  f64,
  type Infer,
  key,
  list,
  oneOf,
  optional,
  record,
  text,
  trailing,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { logPlace } from '../../store/state/index.ts';

/** A cell in a backup: its range, the position in its log, and the log time. */
export const archivedCell = record({
  cell: text,
  from: key,
  to: optional(key),
  epoch: varint,
  index: varint,
  timeMs: f64,
});
export type ArchivedCell = Infer<typeof archivedCell>;

/** One of the system's own records: its name and its JSON. */
export const systemRecord = record({ name: text, value: bytes, expiresAtMs: optional(f64) });

/**
 * The pieces of a backup, in this order: one `system`, the `records`, the pieces of all cells, which may be interleaved,
 * and one `end`.
 */
export const piece = union({
  system: variant(1, { systemId: text, createdMs: f64, version: text }),
  cell: variant(2, { cell: archivedCell }),
  rows: variant(3, { rows: list(record({ key, value: bytes, expiresAtMs: optional(f64) })) }),
  /** The end of a cell, with the number of its keys. */
  cellEnd: variant(4, { cell: text, keys: varint }),
  /** The end of the backup, with the total number of cells and keys, and the bytes of all keys and values. */
  end: variant(5, { cells: varint, keys: varint, bytes: varint }),
  /** Some elements of a collection, after `at` earlier ones. The key is counted with the first of them. */
  elements: variant(6, {
    key,
    of: oneOf(['set', 'hash', 'list', 'sortedSet', 'stream']),
    at: varint,
    elements: list(record({ name: key, value: bytes })),
    expiresAtMs: optional(f64),
    /** The expiry of each element, if any has one. */
    fieldExpiries: trailing(list(optional(f64))),
  }),
  /** Some of the system's own records. They do not count as keys. */
  records: variant(7, { records: list(systemRecord) }),
  /** Peers send the following pieces only for a base backup of the change log. Backup files never have them. */
  logPlace: variant(8, { place: logPlace }),
  /** The positions of the first elements of some lists, which follow. */
  listStarts: variant(9, { lists: list(record({ key, first: f64 })) }),
  /** Some rows of a copy that is under way. */
  stagedRows: variant(10, { key, rows: list(record({ name: key, value: bytes })) }),
});
export type BackupRecord = Infer<typeof piece>;

/** Size of a piece's length and checksum. */
export const pieceHeaderBytes = 8;

/**
 * Encodes pieces. The checksum of each piece continues that of the piece before, so a missing or moved piece is
 * detected like a changed one.
 */
export class PieceWriter {
  #chain = 0;

  write(one: BackupRecord): Bytes {
    const body = encode(piece, one);
    this.#chain = checksum(body, this.#chain);

    const whole = new Uint8Array(pieceHeaderBytes + body.length);
    const header = new DataView(whole.buffer);
    header.setUint32(0, body.length);
    header.setUint32(4, this.#chain);
    whole.set(body, pieceHeaderBytes);
    return whole;
  }
}
