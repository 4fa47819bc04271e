import { type Bytes, bytesOfKey, Writer } from '../../../../foundation/base/index.ts';
import { check, RdbReader } from './rdbReader.ts';

// The compact lists that the RDB format stores inside a string: listpacks, ziplists and sets of integers.

export type Packed = Bytes | number | bigint;

const endMark = 0xff;
/** The count in a header if the items must be counted. */
const unknownCount = 0xffff;
const listpackHeaderBytes = 6;
const listpackIntegerSizes: Readonly<Record<number, number>> = { 241: 2, 242: 3, 243: 4, 244: 8 };
const ziplistIntegerSizes: Readonly<Record<number, number>> = { 254: 1, 192: 2, 240: 3, 208: 4, 224: 8 };

export function bytesOfPacked(item: Packed): Bytes {
  return typeof item === 'object' ? item : bytesOfKey(String(item));
}

export function readListpack(outer: RdbReader): Packed[] {
  return readItems(outer, 0, (reader, first) => {
    const start = reader.at - 1;
    const item = listpackItem(reader, first);
    // The size follows for readers that go backwards, in groups of 7 bits.
    const size = reader.at - start;
    let given = reader.byte();
    for (let i = 0; i < 4 && given < size; i++) given = given * 0x80 + (reader.byte() & 0x7f);
    check(given === size);
    return item;
  });
}

export function readZiplist(outer: RdbReader): Packed[] {
  return readItems(outer, 4, (reader, previousSize) => {
    if (previousSize === 0xfe) reader.take(4);
    const first = reader.byte();
    if (first <= 0x80) return reader.take(reader.length(first));
    return first > 0xf0 && first < 0xfe ? first - 0xf1 : integerOf(reader, ziplistIntegerSizes[first]);
  });
}

export function readIntset(outer: RdbReader): Packed[] {
  const reader = new RdbReader(outer.string(), outer.budget);
  const size = reader.unsigned(4);
  const count = reader.unsigned(4);
  check(size === 2 || size === 4 || size === 8);
  outer.budget.spend(count, 0);

  const items = Array.from({ length: count }, () => reader.signed(size));
  check(reader.isAtEnd);
  return items;
}

/** The header has the size, `skipped` bytes and the count. */
function readItems(outer: RdbReader, skipped: number, read: (reader: RdbReader, first: number) => Packed): Packed[] {
  const bytes = outer.string();
  const reader = new RdbReader(bytes, outer.budget);
  check(reader.unsigned(4) === bytes.length);
  reader.take(skipped);

  const count = reader.unsigned(2);
  const items: Packed[] = [];
  for (let first = reader.byte(); first !== endMark; first = reader.byte()) {
    outer.budget.spend(1, 0);
    items.push(read(reader, first));
  }

  check(reader.isAtEnd && (count === unknownCount || count === items.length));
  return items;
}

function listpackItem(reader: RdbReader, first: number): Packed {
  if (first < 0x80) return first;
  if (first < 0xc0) return reader.take(first & 0x3f);
  if (first < 0xe0) return (((first << 8) | reader.byte()) << 19) >> 19;
  if (first < 0xf0) return reader.take(((first & 0x0f) << 8) | reader.byte());
  return first === 0xf0 ? reader.take(reader.unsigned(4)) : integerOf(reader, listpackIntegerSizes[first]);
}

function integerOf(reader: RdbReader, size: number | undefined): Packed {
  check(size !== undefined);
  return reader.signed(size);
}

export function listpackOf(items: readonly Packed[]): Bytes {
  const writer = new Writer();
  writer.raw(new Uint8Array(listpackHeaderBytes));
  for (const item of items) {
    const start = writer.length;
    writeItem(writer, item);
    const size = writer.length - start;
    // Redis 7 takes one more byte for 2^14 - 1 and 2^21 - 1 than these need. Later servers do not, and no form suits both.
    const groups = size < 0x80 ? 1 : size < 0x3fff ? 2 : size < 0x1f_ffff ? 3 : 4;
    for (let i = groups - 1; i >= 0; i--) writer.u8(((size >> (7 * i)) & 0x7f) | (i === groups - 1 ? 0 : 0x80));
  }

  writer.u8(endMark);
  const bytes = writer.take();
  const header = new DataView(bytes.buffer, bytes.byteOffset);
  header.setUint32(0, bytes.length, true);
  header.setUint16(4, Math.min(items.length, unknownCount), true);
  return bytes;
}

function writeItem(writer: Writer, item: Packed): void {
  if (typeof item !== 'object') {
    if (item >= 0 && item < 0x80) return writer.u8(Number(item));
    writer.u8(0xf4);
    return writer.i64(BigInt.asIntN(64, BigInt(item)));
  }
  if (item.length < 0x40) writer.u8(0x80 | item.length);
  else if (item.length < 0x1000) writer.raw(Uint8Array.of(0xe0 | (item.length >> 8), item.length & 0xff));
  else {
    writer.u8(0xf0);
    writer.u32(item.length);
  }
  writer.raw(item);
}
