import type { Infer } from '../../foundation/base/index.ts';
import { isSavedRecord, nameOfRecord } from '../../store/records/index.ts';
import type { BackupRecord, systemRecord } from './piece.ts';

export type SystemRecord = Infer<typeof systemRecord>;

/** The records for a backup in a piece of the reserved cell (docs/internals/reserved-keys.md). */
export function savedRecordsIn(piece: BackupRecord): SystemRecord[] {
  if (piece.kind !== 'rows') return [];
  const records = piece.rows.map(({ key, ...content }) => ({ name: nameOfRecord(key), ...content }));
  return records.filter(({ name }) => isSavedRecord(name));
}
