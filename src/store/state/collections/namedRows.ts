// The rows of members and fields. An inline row has the name in its key, a digest row in its value (COL-1).
import {
  type Bytes,
  bytesOfKey,
  checksum,
  checksumOfKey,
  copyBytes,
  emptyBytes,
  type Key,
  keyIn,
  keyOfBytes,
  type Range,
  sha256,
} from '../../../foundation/base/index.ts';
import { type Element, streamRowPrefixes, type ValueKind } from '../../command/index.ts';
import { recentNameBytesMax, recentNamesMax } from '../limits.ts';

/** A row key begins with a checksum of the name. So the order looks random, and positions in it are numbers. */
const placeLength = 4;
/** The place, the digest and one more byte. */
const digestRowLength = placeLength + 32 + 1;
const nameLengthBytes = 4;
/** Rows of members of a sorted set begin with this. The others define the order. */
const memberPrefix: Key = 'm';

/** Hashes have the same few fields again and again. One string for each need not be joined and hashed again. */
const recentRows = Array.from({ length: recentNamesMax }, () => ({ name: '', row: spelledPlace(0) }));

/** Whether the elements of a type are found by their names. */
export function isNamed(kind: ValueKind): boolean {
  return kind === 'set' || kind === 'hash' || kind === 'sortedSet';
}

/** The prefix of the rows that count as elements. */
export function prefixOf(kind: ValueKind): Key {
  return kind === 'sortedSet' ? memberPrefix : '';
}

/** The key of an inline row. `contents` and `replace` use this form for names of any length. */
export function rowOfName(name: Key): Key {
  if (name.length > recentNameBytesMax) return spelledPlace(checksumOfKey(name)) + name;

  const place = checksumOfKey(name);
  const recent = recentRows[place % recentRows.length]!;
  if (recent.name !== name) {
    recent.name = name;
    recent.row = spelledPlace(place) + name;
  }

  return recent.row;
}

/** The name in the key of an inline row. */
export function nameOfRow(row: Key): Key {
  return row.slice(placeLength);
}

/** The key of a digest row. Its last byte is chosen so that no inline row has the same key. */
export function digestRowOf(name: Key): Key {
  const bytes = bytesOfKey(name);
  const start = spelledPlace(checksum(bytes)) + keyOfBytes(sha256(bytes));
  return isDigestRow(`${start}\0`) ? `${start}\0` : `${start}\x01`;
}

export function isDigestRow(row: Key): boolean {
  if (row.length !== digestRowLength || row.charCodeAt(digestRowLength - 1) > 1) return false;
  return rowOfName(nameOfRow(row)) !== row;
}

/** The content of a row, in new memory. In a digest row the length of the name and the name precede the value. */
export function contentOf(row: Key, name: Key, value: Bytes): Bytes {
  if (!isDigestRow(row)) return value.length === 0 ? emptyBytes : copyBytes(value);

  const content = new Uint8Array(nameLengthBytes + name.length + value.length);
  new DataView(content.buffer).setUint32(0, name.length);
  for (let i = 0; i < name.length; i++) content[nameLengthBytes + i] = name.charCodeAt(i);
  content.set(value, nameLengthBytes + name.length);
  return content;
}

/** The value of the element in a row of either form. */
export function valueIn(row: Key, content: Bytes): Bytes {
  return isDigestRow(row) ? content.subarray(nameEndIn(content)) : content;
}

/** The element in a row of either form. */
export function elementOf([row, content]: readonly [Key, Bytes]): Element {
  if (!isDigestRow(row)) return { name: nameOfRow(row), value: content };
  const end = nameEndIn(content);
  return { name: keyIn(content, nameLengthBytes, end), value: content.subarray(end) };
}

/** A row of either form as an inline row. */
export function inlined([row, content]: readonly [Key, Bytes]): Element {
  if (!isDigestRow(row)) return { name: row, value: content };
  const { name, value } = elementOf([row, content]);
  return { name: row.slice(0, placeLength) + name, value };
}

/** The element that any row of a collection contains. Undefined for a row that only belongs to an index. */
export function elementIn(kind: ValueKind, row: Key, value: Bytes): Element | undefined {
  if (kind === 'list') return { name: '', value };
  if (kind === 'stream') return row.startsWith(streamRowPrefixes.owned) ? undefined : { name: row, value };
  const prefix = prefixOf(kind);
  return row.startsWith(prefix) ? elementOf([row.slice(prefix.length), value]) : undefined;
}

/** The position of a row among all rows: a 32-bit number. */
export function placeOfRow(row: Key): number {
  let place = 0;
  for (let i = 0; i < placeLength; i++) place = place * 0x100 + row.charCodeAt(i);
  return place;
}

/** The rows from a position on. */
export function fromPlace(place: number): Range {
  return { from: spelledPlace(place), to: undefined };
}

export function spelledPlace(place: number): Key {
  return String.fromCharCode((place >>> 24) & 0xff, (place >>> 16) & 0xff, (place >>> 8) & 0xff, place & 0xff);
}

function nameEndIn(content: Bytes): number {
  return nameLengthBytes + new DataView(content.buffer, content.byteOffset).getUint32(0);
}
