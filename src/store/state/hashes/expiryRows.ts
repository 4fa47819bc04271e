import { type Bytes, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import { timeOf } from '../../command/index.ts';
import { rowOfName } from '../collections/namedRows.ts';
import { noExpiry } from '../item.ts';

// The rows of a hash for the expiries of its fields. They lie above those of all fields (COL-7).

const highName = '\xff'.repeat(12);
export const expiryRowsFrom: Key = `\xff\xff\xff\xff${highName}`;

/** Then the row of a field. The value is its time. */
export const byFieldPrefix: Key = `${expiryRowsFrom}f`;
/** Then the time and the row of a field. */
export const byTimePrefix: Key = `${expiryRowsFrom}t`;

/** Whether the inline row of a field would lie among them. Such a name takes a forged checksum. */
export function isAmongExpiryRows(name: Key): boolean {
  return name.startsWith(highName) && rowOfName(name) >= expiryRowsFrom;
}

export function expiryRowOf(fieldRow: Key): Key {
  return byFieldPrefix + fieldRow;
}

export function expiryInRow(value: Bytes): number {
  return timeOf(keyOfBytes(value));
}

/** Returns `noExpiry` for any row of a hash that is not listed by time. */
export function expiryInName(row: Key): number {
  return row.startsWith(byTimePrefix) ? timeOf(row.slice(byTimePrefix.length)) : noExpiry;
}
