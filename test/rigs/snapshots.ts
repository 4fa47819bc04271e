import type { Snapshot } from '../../src/management/backup/index.ts';

export const database = { kind: 'database', name: 'shop.db', data: 'd1' } as const;

/** Returns a snapshot of that database whose series is named by its beginning. */
export function snapshot(fromMs: number, fields: Partial<Snapshot> = {}): Snapshot {
  return { ...database, id: 'id', system: 'old', series: String(fromMs), fromMs, toMs: fromMs, bytes: 1, ...fields };
}
