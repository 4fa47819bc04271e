import { type Arguments, failOnArgument, longAt, textAt } from '../library/arguments.ts';
import { TextBuilder } from '../library/textBuilder.ts';
import { nestingLevelsMax, valuesMax } from '../limits.ts';
import { rawSet } from '../runtime/operators.ts';
import { allocate, charge, fail, nativeSite, tooDeep } from '../runtime/run.ts';
import { Table } from '../runtime/table.ts';
import type { Results, Value } from '../runtime/values.ts';
import { floatBytes, floatOf, integerBytes, integerOf } from './binary.ts';

/** A table at this level is packed as nil, as in Redis. */
const packedLevelsMax = 16;

function tagged(tag: number, value: number, size: number): string {
  return String.fromCharCode(tag) + integerBytes(value, size);
}

function numberBytes(value: number): string {
  if (!Number.isInteger(value) || value >= 2 ** 63 || value < -(2 ** 63)) {
    return Math.fround(value) === value ? `\xca${floatBytes(value, 4)}` : `\xcb${floatBytes(value, 8)}`;
  }

  if (value >= -32 && value < 128) return String.fromCharCode(value & 255);

  const span = value < 0 ? -2 * value - 1 : value;
  const log = span < 0x100 ? 0 : span < 0x1_0000 ? 1 : span < 0x1_0000_0000 ? 2 : 3;
  return tagged((value < 0 ? 0xd0 : 0xcc) + log, value, 1 << log);
}

/** `wideTag` is the tag for a length of 16 bits. The next tag is the one for 32 bits. */
function header(length: number, shortTag: number, shortEnd: number, wideTag: number): string {
  if (length < shortEnd) return String.fromCharCode(shortTag + length);
  return length < 65536 ? tagged(wideTag, length, 2) : tagged(wideTag + 1, length, 4);
}

function packValue(out: TextBuilder, value: Value, level: number): void {
  if (typeof value === 'string') {
    const { length } = value;
    out.add(length >= 32 && length < 256 ? tagged(0xd9, length, 1) : header(length, 0xa0, 32, 0xda));
    out.add(value);
  } else if (typeof value === 'number') out.add(numberBytes(value));
  else if (typeof value === 'boolean') out.addByte(value ? 0xc3 : 0xc2);
  else if (value instanceof Table && level < packedLevelsMax) packTable(out, value, level + 1);
  else out.addByte(0xc0);
}

function packTable(out: TextBuilder, table: Table, level: number): void {
  let count = 0;
  let highest = 0;
  table.forEach((key) => {
    count++;
    highest = Math.max(highest, typeof key === 'number' && Number.isInteger(key) && key > 0 ? key : Infinity);
  });

  if (highest === count) {
    out.add(header(count, 0x90, 16, 0xdc));
    for (let at = 1; at <= count; at++) packValue(out, table.get(at), level);
    return;
  }

  out.add(header(count, 0x80, 16, 0xde));
  table.forEach((key, value) => {
    packValue(out, key, level);
    packValue(out, value, level);
  });
}

function pack(...args: Value[]): string {
  if (args.length === 0) failOnArgument(-1, 'MessagePack pack needs input.');
  const out = new TextBuilder();
  for (const value of args) packValue(out, value, 0);
  return out.text();
}

class Unpacker {
  private readonly bytes: string;
  at: number;

  constructor(bytes: string, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  value(level: number): Value {
    if (level > nestingLevelsMax) throw tooDeep();

    charge(8);
    const tag = this.take(1).charCodeAt(0);
    if (tag < 0x80 || tag >= 0xe0) return (tag << 24) >> 24;
    if (tag < 0x90) return this.map(tag - 0x80, level);
    if (tag < 0xa0) return this.array(tag - 0x90, level);
    if (tag < 0xc0) return this.string(tag - 0xa0);
    if (tag === 0xc0) return undefined;
    if (tag === 0xc2 || tag === 0xc3) return tag === 0xc3;
    if (tag === 0xca || tag === 0xcb) return floatOf(this.take(4 << (tag - 0xca)));
    if (tag >= 0xcc && tag <= 0xd3) return integerOf(this.take(1 << (tag & 3)), tag >= 0xd0);
    if (tag >= 0xde) return this.map(this.length(2 << (tag - 0xde)), level);
    if (tag >= 0xdc) return this.array(this.length(2 << (tag - 0xdc)), level);
    return tag >= 0xd9 ? this.string(this.length(1 << (tag - 0xd9))) : fail('Bad data format in input.');
  }

  private take(count: number): string {
    if (this.at + count > this.bytes.length) fail('Missing bytes in input.');
    return this.bytes.slice(this.at, (this.at += count));
  }

  private length(size: number): number {
    return integerOf(this.take(size), false);
  }

  private string(length: number): string {
    allocate(32);
    return this.take(length);
  }

  private array(length: number, level: number): Table {
    const table = new Table();
    for (let at = 1; at <= length; at++) table.set(at, this.value(level + 1));
    return table;
  }

  private map(length: number, level: number): Table {
    const table = new Table();
    for (let at = 0; at < length; at++) rawSet(table, this.value(level + 1), this.value(level + 1), nativeSite);
    return table;
  }
}

/** Returns all values if `limit` and `offset` are 0, and otherwise the next offset and up to `limit` values. */
function unpack(args: Arguments, limit: number, offset: number): Results {
  const bytes = textAt(args, 0);
  if (offset < 0 || limit < 0) fail(`Invalid request to unpack with offset of ${offset} and limit of ${bytes.length}.`);
  if (offset > bytes.length) fail(`Start offset ${offset} greater than input length ${bytes.length}.`);

  const isAll = limit === 0 && offset === 0;
  const unpacker = new Unpacker(bytes, offset);
  const values: Value[] = [];
  while (unpacker.at < bytes.length && (isAll || values.length < limit)) {
    if (values.length >= valuesMax - 1)
      fail('stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)');
    values.push(unpacker.value(0));
  }

  return isAll ? values : [unpacker.at === bytes.length ? -1 : unpacker.at, ...values];
}

export const cmsgpackLibrary: Readonly<Record<string, Value>> = {
  pack,
  unpack: (...args) => unpack(args, 0, 0),
  unpack_one: (...args) => unpack(args, 1, longAt(args, 1, 0)),
  unpack_limit: (...args) => unpack(args, longAt(args, 1), longAt(args, 2, 0)),
  _NAME: 'cmsgpack',
  _VERSION: 'lua-cmsgpack 0.4.0',
};
