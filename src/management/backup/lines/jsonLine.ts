import { isUtf8 } from 'node:buffer';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { databaseCount, prefixOfDatabase } from '../../../store/command/index.ts';
import { longKeyBytesMax, validateNamed, valueBytesMax } from '../../../store/state/index.ts';
import { bytesOfElements, type CollectionRow } from './collectionRow.ts';
import { elementFields, isBase64, isWhole, parseElements, spelledElements, textOfJson } from './jsonElements.ts';
import { earliestExpiryMs, jsonDepthMax } from './limits.ts';

/**
 * A key with its value or some of its elements. `expiresAtMs` is the expiry in milliseconds since 1970, if the key has
 * one.
 */
export type Row = (PlainRow | CollectionRow) & {
  /** Undefined for database 0. */
  readonly database?: number | undefined;
  /** An earlier row of the file has the same key. */
  readonly isRepeated?: boolean;
};

export interface PlainRow {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly expiresAtMs: number | undefined;
}

/** The fields that make an object a row. `db` does not: it may be a key in an object of keys and values. */
export const rowFields: readonly string[] = [
  ...['key', 'key64', 'value', 'value64'],
  ...elementFields,
  ...['at', 'expiresAtMs'],
];
/** The shell command that converts a file. Its encoding cannot be told from its bytes, and a wrong guess garbles them. */
export const toUtf8 = 'iconv -f ENCODING -t UTF-8';
export const encodingAdvice =
  'ENCODING is the one that it was saved in, such as CP1252 (western), CP1251 (Cyrillic) or CP932 (Japanese)';

/** The key as the store has it, with the prefix of its database. The limits of sizes apply to this. */
export function storedKeyOf({ key, database = 0 }: Pick<Row, 'key' | 'database'>): string {
  return prefixOfDatabase(database) + key.toString('latin1');
}

/** Whether this is the first row of its key. */
export function isFirst(row: Row): boolean {
  return !row.isRepeated && (!('of' in row) || row.at === 0);
}

export function bytesOfRow(row: Row): number {
  return 'of' in row ? bytesOfElements(row) : row.key.length + row.value.length;
}

/**
 * The row as JSON, without a line end. Bytes that are not valid UTF-8 are written in base64, in a field with `64` in
 * its name.
 */
export function jsonLineOf(row: Row): string {
  // Redis accepts later times than JSON can hold exactly.
  const expiresAtMs = row.expiresAtMs && Math.min(Math.ceil(row.expiresAtMs), Number.MAX_SAFE_INTEGER);
  const content = 'of' in row ? spelledElements(row) : spelled('value', row.value);
  return JSON.stringify({ db: row.database || undefined, ...spelled('key', row.key), ...content, expiresAtMs });
}

/** Parses a line. The failure says why it is invalid. */
export function parseJsonLine(line: Buffer): Result<Row, string> {
  // Decoding would replace invalid bytes, so that two keys could become one.
  if (!isUtf8(line))
    return failure(`it is not UTF-8. Convert the file first, for example with ${toUtf8}. ${encodingAdvice}`);
  try {
    return parseRow(JSON.parse(line.toString('utf8').trim()));
  } catch (error) {
    return failure(`it is ${notJson(error)}`);
  }
}

/** The error of the JSON parser on one line. */
export function notJson(error: unknown): string {
  return `not valid JSON (${(error as Error).message.replace(/\s+/g, ' ')})`;
}

/** Converts a parsed object to a row. The failure says why it is invalid. */
export function parseRow(parsed: unknown): Result<Row, string> {
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) return failure('it is not a JSON object');

  const named = parsed as Readonly<Record<string, unknown>>;
  const unknown = Object.keys(named).find((name) => name !== 'db' && !rowFields.includes(name));
  if (unknown !== undefined) return failure(`there is no field ${unknown}: use ${rowFields.join(', ')}, db`);

  const lost = lossIn(parsed);
  if (lost !== undefined) return failure(lost);

  const database = named['db'] ?? 0;
  if (typeof database !== 'number' || !Number.isInteger(database) || database < 0 || database >= databaseCount)
    return failure(`db must be a whole number from 0 to ${databaseCount - 1}`);

  const key = bytesOf(named, 'key', longKeyBytesMax - prefixOfDatabase(database).length);
  if (!key.ok) return key;

  const content = contentOf(named);
  if (!content.ok) return content;

  const place = { key: key.value, ...(database > 0 && { database }) };
  const refused = refusal(storedKeyOf(place), content.value);
  if (refused !== undefined) return failure(refused);

  const expiry = expiryOf(named);
  return expiry.ok ? success({ ...place, ...content.value, expiresAtMs: expiry.value }) : expiry;
}

/** Why a value would be changed by the import; undefined if it would not. */
function lossIn(value: unknown, depth = 0): string | undefined {
  if (typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value)) {
    return `numbers as large as ${value} are rounded: write it in quotes`;
  }

  if (typeof value !== 'object' || value === null) return undefined;
  if (depth > jsonDepthMax) return `its value has more than ${jsonDepthMax} levels of nesting: write it in quotes`;

  for (const one of Object.values(value)) {
    const lost = lossIn(one, depth + 1);
    if (lost !== undefined) return lost;
  }

  return undefined;
}

/** Also accepts numbers as strings and an empty string for no expiry, as in tables that were converted to JSON. */
function expiryOf({ expiresAtMs }: Readonly<Record<string, unknown>>): Result<number | undefined, string> {
  if (expiresAtMs === undefined || expiresAtMs === null || expiresAtMs === '') return success(undefined);

  const given = typeof expiresAtMs === 'string' ? Number(expiresAtMs) : expiresAtMs;
  if (typeof given !== 'number' || !Number.isSafeInteger(given) || given < 0) {
    return failure('expiresAtMs must be a whole number of milliseconds since 1970');
  }

  if (given >= earliestExpiryMs) return success(given);
  if (given === 0) return failure('expiresAtMs is 0: leave it out if the key does not expire');
  return failure(`expiresAtMs is ${given}, which looks like seconds: write ${given * 1_000}`);
}

/** Why the store would reject an element; undefined if it accepts all. */
function refusal(key: string, content: Content): string | undefined {
  if (!('of' in content)) return undefined;
  for (const { name, value } of content.elements) {
    const refused = validateNamed(key, content.of, name.toString('latin1'), value.length);
    if (refused?.kind === 'error') return refused.text;
  }
  return undefined;
}

type Content = Pick<PlainRow, 'value'> | Pick<CollectionRow, 'of' | 'at' | 'elements'>;

function contentOf(named: Readonly<Record<string, unknown>>): Result<Content, string> {
  const field = elementFields.find((name) => named[name] !== undefined);
  if (field !== undefined) return parseElements(field, named);
  const value = bytesOf(named, 'value', valueBytesMax);
  return value.ok ? success({ value: value.value }) : value;
}

function spelled(name: string, bytes: Buffer): Readonly<Record<string, string>> {
  return isUtf8(bytes) ? { [name]: bytes.toString('utf8') } : { [`${name}64`]: bytes.toString('base64') };
}

function bytesOf(named: Readonly<Record<string, unknown>>, name: string, bytesMax: number): Result<Buffer, string> {
  const given = named[name];
  const base64 = named[`${name}64`];
  if ((given === undefined) === (base64 === undefined)) return failure(`it needs either ${name} or ${name}64`);
  if (base64 !== undefined && !isBase64(base64)) return failure(`${name}64 is not valid base64`);
  if (name === 'key' && given !== undefined && typeof given !== 'string') return failure('key must be a string');

  const text = textOfJson(given);
  if (!isWhole(text)) return failure(`${name} is not valid Unicode: use ${name}64`);

  const bytes = given === undefined ? Buffer.from(base64 as string, 'base64') : Buffer.from(text);
  if (bytes.length > bytesMax)
    return failure(`its ${name} has ${bytes.length} bytes, more than the maximum of ${bytesMax}`);
  return success(bytes);
}
