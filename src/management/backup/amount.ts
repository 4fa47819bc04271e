import type { BackupRecord } from './piece.ts';

/** Number of keys, and the bytes of keys, names and values. */
export interface Amount {
  readonly keys: number;
  readonly bytes: number;
}

/** Returns the amount that a piece adds to the totals of a backup. A collection counts with its first elements. */
export function amountIn(piece: BackupRecord): Amount {
  if (piece.kind === 'rows') {
    const bytes = piece.rows.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    return { keys: piece.rows.length, bytes };
  }
  if (piece.kind !== 'elements') return { keys: 0, bytes: 0 };
  const bytes = piece.elements.reduce((sum, { name, value }) => sum + name.length + value.length, piece.key.length);
  return { keys: piece.at === 0 ? 1 : 0, bytes };
}
