import { bytesOfKey, type Infer, type Key, textOfBytes, userKeyBytesMax } from '../base/index.ts';
import type { BackupRecord, systemRecord } from './piece.ts';

export type SystemRecord = Infer<typeof systemRecord>;

/**
 * The system's own records that no backup has: what its peers measured, and what only holds for these peers. All others
 * are saved, also those that later versions add.
 */
const notSaved = /^(load\/.*|hosting\/.*|peer\/.*|invitation\/.*|authority|duty|orders|restrictions|origin|backups)$/s;

/** Whether backups have the record with this name. */
export function isSavedRecord(name: string): boolean {
  return !notSaved.test(name);
}

/** The records for a backup in a piece of the reserved cell (docs/internals/reserved-keys.md). */
export function savedRecordsIn(piece: BackupRecord): SystemRecord[] {
  if (piece.kind !== 'rows') return [];
  const records = piece.rows.map(({ key, ...content }) => ({ name: nameIn(key), ...content }));
  return records.filter(({ name }) => isSavedRecord(name));
}

function nameIn(key: Key): string {
  return textOfBytes(bytesOfKey(key.slice(userKeyBytesMax)));
}
