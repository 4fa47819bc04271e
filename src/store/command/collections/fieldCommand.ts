import { bytesOfKey, key, keyOfBytes, levelFor, list, oneOf } from '../../../foundation/base/index.ts';
import { mutation, query } from '../commandRow.ts';
import { expiry, expiryCondition, expiryEntry, timeOf } from '../expiry.ts';
import { type Element, element } from './collectionCommand.ts';

const level = levelFor.fieldExpiries;
const names = list(key);

/** The commands for fields of hashes that expire. Each answers `error` if the key holds another type. */
export const fieldRows = {
  /** Answers `many`: `lifetime` or `missing` for each field. */
  fieldLifetimes: query(162, { key, names }, { key: 'read', names: 'data' }, { level }),
  /** Answers `many`: for each field `ok`, `missing`, `notDone`, or `lifetime` if that has ended and it was removed. */
  expireFields: mutation(
    163,
    { key, names, expiry, when: expiryCondition },
    { key: 'write', names: 'data' },
    { level, needsNoSpace: true },
  ),
  /** Answers `many`: `value` or `missing` for each field, and sets their expiry. */
  getAndExpireFields: mutation(
    164,
    { key, names, expiry },
    { key: 'write', names: 'data' },
    { level, needsNoSpace: true },
  ),
  /** Writes all fields or none. Answers `ok` or `notDone`. */
  putFields: mutation(
    165,
    { key, fields: list(element), expiry, when: oneOf(['always', 'allAbsent', 'allPresent']) },
    { key: 'write', fields: 'data' },
    { level },
  ),
};

/** An element that may expire, in milliseconds since 1970. Only those of hashes do. */
export interface Field extends Element {
  readonly expiresAtMs?: number | undefined;
}

/** In `contents` and `replace`, a row without a name has the expiry of the field before it. */
export function rowsOfFields(fields: Iterable<Field>): Element[] {
  const rows: Element[] = [];

  for (const { name, value, expiresAtMs } of fields) {
    rows.push({ name, value });
    if (expiresAtMs !== undefined) rows.push({ name: '', value: bytesOfKey(expiryEntry(expiresAtMs, '')) });
  }

  return rows;
}

export function fieldsOfRows(rows: readonly Element[]): Field[] {
  return rows.flatMap((row, i) => {
    const next = rows[i + 1];
    if (row.name === '') return [];

    return next?.name === '' ? { ...row, expiresAtMs: timeOf(keyOfBytes(next.value)) } : row;
  });
}
