import {
  type Bytes,
  bytesEqual,
  encode,
  f64,
  type Infer,
  retainBytes,
  sharedBytes,
  text,
  union,
  unreachable,
  variant,
  varint,
} from '../../../foundation/base/index.ts';
import { type CellConfig, cellConfig } from '../cellConfig.ts';
import { entryOverheadBytes } from '../limits.ts';

export const entry = union({
  /** The bytes of a `batch` (operation.ts), as the leader gathered them. */
  batch: variant(1, { batch: sharedBytes }),
  /** The last entry of its epoch: it contains the configuration of the next one. */
  stopSign: variant(2, { config: cellConfig }),
  /**
   * A stop-sign with two successors. The lower part of the range stays with the cell. The upper part becomes a new
   * cell, which begins with the same members, at the same index and in the same epoch.
   */
  split: variant(3, { lower: cellConfig, upper: cellConfig }),
  /** A stop-sign after which the cell is to absorb the one above it. It changes nothing else in the configuration. */
  merging: variant(4, { config: cellConfig, upper: text, upperEpoch: varint }),
  /** The last entry of a cell. The cell below it, which is in `lowerEpoch`, takes over its data. */
  seal: variant(5, { lower: text, lowerEpoch: varint, nonce: text }),
  /** A stop-sign after which the cell also holds the keys of the cell above, which was sealed with that nonce. */
  absorb: variant(6, { config: cellConfig, upper: text, nonce: text }),
  /**
   * From here on the cell uses this feature level, because every peer supports it. `timeMs` is log time. A program of a
   * lower level cannot read this entry.
   */
  raise: variant(7, { timeMs: f64, level: varint }),
});
export type Entry = Infer<typeof entry>;

/** Whether the entry is a stop-sign: the last one of its epoch. */
export function endsEpoch(of: Entry): boolean {
  return of.kind !== 'batch' && of.kind !== 'raise';
}

/** The highest feature level to which the entries raise a cell; 0 if they contain none. */
export function highestLevelOf(entries: readonly Entry[]): number {
  return entries.reduce((highest, one) => (one.kind === 'raise' ? Math.max(highest, one.level) : highest), 0);
}

/** The approximate size of an entry in memory and in messages. */
export function sizeOfEntry(of: Entry): number {
  switch (of.kind) {
    case 'batch':
      return entryOverheadBytes + of.batch.length;
    case 'stopSign':
    case 'merging':
    case 'absorb':
      return entryOverheadBytes + sizeOfConfig(of.config);
    case 'seal':
    case 'raise':
      return entryOverheadBytes;
    case 'split':
      return entryOverheadBytes + sizeOfConfig(of.lower) + sizeOfConfig(of.upper);
    default:
      return unreachable(of);
  }
}

function sizeOfConfig({ members, degrees }: CellConfig): number {
  return (members.length + degrees.length) * entryOverheadBytes;
}

/** The entry as a log keeps it. Bytes from a message may be a small view that keeps the whole chunk in memory. */
export function keptEntry(of: Entry): Entry {
  return of.kind === 'batch' ? { kind: 'batch', batch: retainBytes(of.batch) } : of;
}

/** The log time of an entry in milliseconds since 1970, which a batch begins with. Stop-signs have none. */
export function timeOfEntry(of: Entry): number {
  if (of.kind === 'raise') return of.timeMs;
  return of.kind === 'batch' ? timeOfBatch(of.batch) : 0;
}

function timeOfBatch(batch: Bytes): number {
  if (batch.length < 8) return 0;
  return new DataView(batch.buffer, batch.byteOffset, 8).getFloat64(0, true);
}

export function sameEntry(a: Entry, b: Entry): boolean {
  switch (a.kind) {
    case 'batch':
      return b.kind === 'batch' && bytesEqual(a.batch, b.batch);
    case 'stopSign':
    case 'split':
    case 'merging':
    case 'seal':
    case 'absorb':
    case 'raise':
      return a.kind === b.kind && bytesEqual(encode(entry, a), encode(entry, b));
    default:
      return unreachable(a);
  }
}
