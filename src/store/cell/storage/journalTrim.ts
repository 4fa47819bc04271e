import { type Bytes, encode, parse, varint } from '../../../foundation/base/index.ts';
import type { JournalPosition, World } from '../../../foundation/world/index.ts';
import type { CellRow } from '../../state/index.ts';

/** The key of the row with the position up to which the journal was trimmed. */
export const trimmedKey = 'j/trimmed';

/** The key of the row with the position up to which the journal has nothing of a cell that is not in its checkpoint. */
export function trimPositionKey(cell: string): string {
  return `j/needless/${cell}`;
}

/**
 * Committed with the checkpoint, because the disk frees the journal in pieces and older records may still exist. The
 * position never exceeds what is synced: unsynced records may be lost, and their positions reused.
 */
export function trimPositionRow(cell: string, upTo: JournalPosition, storage: World['storage']): CellRow {
  return { key: trimPositionKey(cell), value: encode(varint, Math.min(upTo, syncedEnd(storage))) };
}

export function syncedEnd({ end, waitingBytes }: World['storage']): JournalPosition {
  return end - waitingBytes;
}

/** The position in such a row; 0 if there is none. */
export function positionIn(row: Bytes | 'damaged' | undefined): JournalPosition {
  const parsed = row === undefined || row === 'damaged' ? undefined : parse(varint, row);
  return parsed?.ok ? parsed.value : 0;
}
