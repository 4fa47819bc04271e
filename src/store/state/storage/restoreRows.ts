import { type Bytes, type Key, keyAfter, prefixRange } from '../../../foundation/base/index.ts';
import { tablePageBytesMax, tablePageRowsMax } from '../limits.ts';
import type { RowReader } from './rowSlots.ts';

/**
 * Passes every row with a prefix to `restore`, with the rest of its key. Returns false if a row is damaged, or if
 * `restore` returns false for it.
 */
export function restoreRows(storage: RowReader, prefix: Key, restore: (id: string, row: Bytes) => boolean): boolean {
  let rest = prefixRange(prefix);
  let isSound = true;
  for (;;) {
    const page = storage.scan(rest, { rowsMax: tablePageRowsMax, bytesMax: tablePageBytesMax });
    if (page === 'damaged') return false;
    for (const { key, value } of page.rows) if (!restore(key.slice(prefix.length), value)) isSound = false;
    const last = page.rows.at(-1);
    if (!page.more || last === undefined) return isSound;
    rest = { from: keyAfter(last.key), to: rest.to };
  }
}
