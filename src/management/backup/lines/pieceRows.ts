import { databaseOfKey, prefixOfDatabase } from '../../../store/command/index.ts';
import type { BackupRecord } from '../index.ts';
import type { Row } from './jsonLine.ts';

export function rowsIn(piece: BackupRecord): readonly Row[] {
  if (piece.kind === 'elements') {
    const elements = piece.elements.map(({ name, value }, i) => {
      const expiresAtMs = piece.fieldExpiries?.[i];
      return { name: bytesOf(name), value: Buffer.from(value), ...(expiresAtMs !== undefined && { expiresAtMs }) };
    });
    return [{ ...placeOf(piece.key), of: piece.of, at: piece.at, elements, expiresAtMs: piece.expiresAtMs }];
  }
  if (piece.kind !== 'rows') return [];
  return piece.rows.map(({ key, value, expiresAtMs }) => ({
    ...placeOf(key),
    value: Buffer.from(value),
    expiresAtMs,
  }));
}

function placeOf(stored: string): Pick<Row, 'key' | 'database'> {
  const database = databaseOfKey(stored);
  return { key: bytesOf(stored.slice(prefixOfDatabase(database).length)), ...(database > 0 && { database }) };
}

function bytesOf(key: string): Buffer {
  return Buffer.from(key, 'latin1');
}
