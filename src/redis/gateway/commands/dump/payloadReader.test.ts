import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfKey, concatBytes, keyOfBytes, orThrow, Writer } from '../../../../foundation/base/index.ts';
import { bytesOfScore, idOf, idPartMax, scoreOf } from '../../../../store/command/index.ts';
import { contentRowsOf, nameOfRow } from '../../../../store/state/index.ts';
import { restoredItemsMax } from '../../limits.ts';
import { crc64 } from './crc64.ts';
import { listpackOf } from './packedLists.ts';
import { type Value, valueOfPayload } from './payloadReader.ts';
import { payloadOf } from './payloadWriter.ts';
import { writeString } from './rdbWriter.ts';
import { rowsOfStream, streamOfRows } from './streamValue.ts';

const hex = (text: string) => Uint8Array.from(Buffer.from(text.replaceAll(' ', ''), 'hex'));
const dump = (value: Value) => payloadOf(value);

function sealed(body: Uint8Array, version = 11): Uint8Array {
  const writer = new Writer();
  writer.raw(body);
  writer.u16(version);
  writer.i64(crc64(writer.peek()));
  return writer.take();
}

function packed(type: number, bytes: Uint8Array): Uint8Array {
  const writer = new Writer();
  writer.u8(type);
  writeString(writer, bytes);
  return writer.take();
}

function shown(value: Value): string {
  if (value.of === 'plain') return keyOfBytes(value.value);
  const texts = value.rows.map(({ name, value: bytes }) => {
    if (value.of === 'list') return keyOfBytes(bytes);
    return `${nameOfRow(name)}=${value.of === 'sortedSet' ? scoreOf(bytes) : keyOfBytes(bytes)}`;
  });
  return `${value.of} ${texts.join(' ')}`;
}

/** The items a, 7, b and -2. */
const ziplist = '16 16000000 12000000 0400 00 01 61 03 f8 02 01 62 03 fe fe ff';
const samples = [
  ['00 c1 39 30', '12345'],
  ['00 c3 06 0e 01 61 62 e0 03 01', 'ababababababab'],
  ['03 02 01 61 03 31 2e 35 01 62 ff', 'sortedSet a=1.5 b=-Infinity'],
  [`0a ${ziplist}`, 'list a 7 b -2'],
  [`0c ${ziplist}`, 'sortedSet a=7 b=-2'],
  [`0d ${ziplist}`, 'hash a=7 b=-2'],
  [`0e 02 ${ziplist} ${ziplist}`, 'list a 7 b -2 a 7 b -2'],
  ['0b 0c 02000000 02000000 ffff 0500', 'set -1= 5='],
  ['12 02 01 01 78 02 0d 0d000000 0200 81 61 02 df ff 02 ff', 'list x a -1'],
] as const;

const bytes = fc.uint8Array({ maxLength: 70, size: 'max' });
const names = fc.uniqueArray(bytes.map(keyOfBytes), { minLength: 1, maxLength: 5 });
const idPart = fc.oneof(fc.bigInt(1n, 300n), fc.bigInt(1n, idPartMax));
const ids = fc.uniqueArray(fc.tuple(idPart, idPart).map(([ms, sequence]) => idOf(ms, sequence)));
const basic = fc
  .tuple(fc.constantFrom('list', 'set', 'hash', 'sortedSet'), names, bytes, fc.double({ noNaN: true }))
  .map(([of, all, given, score]): Value => {
    const value = of === 'set' ? new Uint8Array() : of === 'sortedSet' ? bytesOfScore(score) : given;
    const elements = all.map((name) => ({ name, value }));
    return { of, rows: contentRowsOf(of, elements) };
  });
const streams = fc
  .tuple(ids, names, bytes, fc.option(fc.nat(), { nil: undefined }))
  .map(([all, given, value, read]) => {
    const entries = all.sort().map((id, i) => ({ id, fields: [bytesOfKey(given[i % given.length]!), value] }));
    const lastId = idOf(idPartMax, idPartMax);
    const consumers = new Map(given.map((name) => [name, { seenMs: 9, activeMs: 9 }]));
    const pending = new Map(all.map((id, i) => [id, { consumer: given[0]!, deliveredMs: 5, deliveries: i }]));
    const groups = new Map([['g', { lastId, entriesRead: read, consumers, pending }]]);
    return { of: 'stream', rows: rowsOfStream({ entries, lastId, maxDeletedId: lastId, entriesAdded: 99, groups }) };
  }) as fc.Arbitrary<Value>;
const values = fc.oneof(
  bytes.map((value): Value => ({ of: 'plain', value })),
  basic,
  streams,
);

test('the checksum is CRC-64/Jones as Redis computes it', () => {
  expect(BigInt.asUintN(64, crc64(bytesOfKey('123456789')))).toBe(0xe9c6d914c4b8d9can);
});

test.each(samples)('%s is read', (body, expected) => {
  expect(shown(orThrow(valueOfPayload(sealed(hex(body)))))).toBe(expected);
});

test('values survive their payload', async () => {
  const plainly = (value: Value) =>
    value.of === 'plain' ? keyOfBytes(value.value) : value.rows.map((row) => [row.name, keyOfBytes(row.value)]);
  const property = fc.property(values, (value) => {
    const read = orThrow(valueOfPayload(dump(value)));
    expect([read.of, plainly(read)]).toEqual([value.of, plainly(value)]);
  });
  await fc.assert(property, { seed: 1 });
});

test('a damaged payload with a valid checksum is refused, or is a value that can be dumped and restored', async () => {
  const bodies = fc.oneof(
    values.map((value) => dump(value).slice(0, -10)),
    fc.constantFrom(...samples.map(([body]) => hex(body))),
  );
  const byte = fc.oneof(fc.nat(30), fc.nat(255), fc.constantFrom(0x80, 0x81, 0xc3, 0xf0, 0xff));
  const edits = fc.array(fc.tuple(fc.nat(), byte), { minLength: 1, maxLength: 3 });
  const property = fc.property(bodies, edits, fc.nat(3), (body, changes, cut) => {
    const damaged = Uint8Array.from(body);
    for (const [at, value] of changes) damaged[at % damaged.length] = value;
    const read = valueOfPayload(sealed(damaged.subarray(0, cut === 0 ? -1 : undefined)));
    if (!read.ok) {
      expect(read.error).toMatch(/^ERR /);
      return;
    }
    expect(valueOfPayload(dump(read.value)).ok).toBe(true);
    if (read.value.of !== 'stream') return;
    expect(rowsOfStream(streamOfRows(read.value.rows))).toHaveLength(read.value.rows.length);
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});

test.each([
  ['an empty set', '02 00', 11, /^ERR Bad data format$/],
  ['a repeated member', '02 02 01 61 01 61', 11, /^ERR Bad data format$/],
  ['a score that is no number', '03 01 01 61 fd', 11, /^ERR Bad data format$/],
  ['a count without elements', '01 81 0000ffffffffffff', 11, /^ERR Bad data format$/],
  ['a reference before the output', '00 c3 02 03 20 05', 11, /^ERR Bad data format$/],
  ['4 GiB of compressed bytes', '00 c3 01 80 ffffffff 00', 11, /expands to more than/],
  ['a module', '07 00', 11, /modules/],
  ['a type of a later Valkey', '1a 00', 81, /type 26 is not supported/],
  ['an unknown version', '00 00', 100, /version or checksum/],
])('%s is refused', (_, body, version, error) => {
  expect(valueOfPayload(sealed(hex(body), version))).toMatchObject({ error: expect.stringMatching(error) });
});

test('the work is bounded for many small items, and for entries that share a long field name', () => {
  const many = packed(20, listpackOf(Array.from({ length: restoredItemsMax }, () => 1)));
  expect(valueOfPayload(sealed(many))).toMatchObject({ error: expect.stringContaining('strings and numbers') });
  const entries = Array.from({ length: 1_000 }, (_, i) => [2, 0, i, 0, 4]).flat();
  const node = packed(0, listpackOf([1_000, 0, 1, new Uint8Array(2 ** 20), 0, ...entries])).subarray(1);
  const body = concatBytes([hex(`13 01 10 ${'01'.repeat(16)}`), node]);
  expect(valueOfPayload(sealed(body))).toMatchObject({ error: expect.stringContaining('expands to more than') });
});
