import {
  type Bytes,
  emptyBytes,
  failure,
  keyOfBytes,
  type Result,
  success,
} from '../../../../foundation/base/index.ts';
import {
  type BasicCollectionKind,
  bytesOfScore,
  type CollectionKind,
  type Element,
  type Field,
  fieldExpiryMsMax,
} from '../../../../store/command/index.ts';
import { contentRowsOf } from '../../../../store/state/index.ts';
import { textBytesMax } from '../../limits.ts';
import { number } from '../collections/scores.ts';
import { bytesOfPacked, type Packed, readIntset, readListpack, readZiplist } from './packedLists.ts';
import { bodyOfPayload } from './payloadFooter.ts';
import { check, RdbReader, Refusal } from './rdbReader.ts';
import { readStream } from './streamReader.ts';
import { rowsOfStream } from './streamValue.ts';

/** The value of a key, with rows as in `contents` and `replace`. */
export type Value =
  { readonly of: 'plain'; readonly value: Bytes } | { readonly of: CollectionKind; readonly rows: readonly Element[] };

/** The types of Valkey are those of Redis up to this one. */
const sharedTypeMax = 21;

/** By the first byte of a payload. */
const readers: Readonly<Record<number, (reader: RdbReader) => Value>> = {
  0: (reader) => ({ of: 'plain', value: reader.string() }),
  1: (reader) => list(strings(reader, 1)),
  2: (reader) => set(strings(reader, 1)),
  3: (reader) => sorted(reader.repeat(() => [reader.string(), readTextScore(reader)])),
  4: (reader) => hash(strings(reader, 2)),
  5: (reader) => sorted(reader.repeat(() => [reader.string(), reader.double()])),
  10: (reader) => list(readZiplist(reader)),
  11: (reader) => set(readIntset(reader)),
  12: (reader) => packedSorted(readZiplist(reader)),
  13: (reader) => hash(readZiplist(reader)),
  14: (reader) => list(reader.repeat(() => readZiplist(reader)).flat()),
  15: stream(1),
  16: (reader) => hash(readListpack(reader)),
  17: (reader) => packedSorted(readListpack(reader)),
  18: (reader) => list(reader.repeat(() => readListNode(reader)).flat()),
  19: stream(2),
  20: (reader) => set(readListpack(reader)),
  21: stream(3),
  24: (reader) => collection('hash', readExpiringFields(reader)),
  25: (reader) => collection('hash', readPackedExpiringFields(reader)),
  26: stream(4),
  27: stream(5),
};

const valkeyReaders: typeof readers = { 22: (reader) => collection('hash', readValkeyFields(reader)) };

/** Decodes the payload of a RESTORE. The failure is the error reply. */
export function valueOfPayload(payload: Bytes): Result<Value, string> {
  const opened = bodyOfPayload(payload);
  if (!opened.ok) return opened;

  try {
    const reader = new RdbReader(opened.value.body);
    const type = reader.byte();
    const read = (opened.value.isValkey && type > sharedTypeMax ? valkeyReaders : readers)[type];
    return read === undefined ? failure(unsupported(type)) : success(read(reader));
  } catch (thrown) {
    if (thrown instanceof Refusal) return failure(thrown.reply);
    throw thrown;
  }
}

function unsupported(type: number): string {
  if (type === 6 || type === 7) return 'ERR Bad data format: values of modules are not supported';
  return `ERR Bad data format: RDB type ${type} is not supported`;
}

function strings(reader: RdbReader, perElement: 1 | 2): Bytes[] {
  return perElement === 1
    ? reader.repeat(() => reader.string())
    : reader.repeat(() => [reader.string(), reader.string()]).flat();
}

/** A node of a list is one large element, or a listpack. */
function readListNode(reader: RdbReader): Packed[] {
  const container = reader.length();
  check(container === 1 || container === 2);
  return container === 1 ? [reader.string()] : readListpack(reader);
}

function stream(revision: number): (reader: RdbReader) => Value {
  return (reader) => ({ of: 'stream', rows: rowsOfStream(readStream(reader, revision)) });
}

function list(items: readonly Packed[]): Value {
  return collection(
    'list',
    items.map((item) => ({ name: '', value: bytesOfPacked(item) })),
  );
}

function set(items: readonly Packed[]): Value {
  return collection(
    'set',
    items.map((item) => elementOf(item, emptyBytes)),
  );
}

function hash(items: readonly Packed[]): Value {
  return collection(
    'hash',
    pairsOf(items).map(([name, value]) => elementOf(name, bytesOfPacked(value))),
  );
}

/** Each time is 0 for none, or its distance from the earliest one plus 1. */
function readExpiringFields(reader: RdbReader): Field[] {
  const earliestMs = Number(reader.signed(8));

  return reader.repeat(() => {
    const distance = reader.length();
    return fieldOf(reader.string(), reader.string(), distance === 0 ? undefined : earliestMs + distance - 1);
  });
}

/** After the earliest time come a name, a value and a time for each field. */
function readPackedExpiringFields(reader: RdbReader): Field[] {
  reader.take(8);
  const items = readListpack(reader);
  check(items.length % 3 === 0);

  return Array.from({ length: items.length / 3 }, (_, i) => {
    const [name, value, time] = items.slice(3 * i, 3 * i + 3) as [Packed, Packed, Packed];
    check(typeof time !== 'object');
    return fieldOf(name, value, Number(time) || undefined);
  });
}

function readValkeyFields(reader: RdbReader): Field[] {
  return reader.repeat(() => {
    const name = reader.string();
    const value = reader.string();
    const timeMs = Number(reader.signed(8));
    return fieldOf(name, value, timeMs === -1 ? undefined : timeMs);
  });
}

function fieldOf(name: Packed, value: Packed, expiresAtMs: number | undefined): Field {
  check((expiresAtMs ?? 0) >= 0);
  return {
    ...elementOf(name, bytesOfPacked(value)),
    expiresAtMs: expiresAtMs && Math.min(expiresAtMs, fieldExpiryMsMax),
  };
}

function packedSorted(items: readonly Packed[]): Value {
  return sorted(pairsOf(items).map(([name, score]) => [name, scoreOfPacked(score)]));
}

function sorted(members: readonly (readonly [Packed, number])[]): Value {
  check(!members.some(([, score]) => Number.isNaN(score)));
  return collection(
    'sortedSet',
    members.map(([name, score]) => elementOf(name, bytesOfScore(score))),
  );
}

function collection(of: BasicCollectionKind, elements: readonly Field[]): Value {
  check(elements.length > 0);
  check(of === 'list' || new Set(elements.map(({ name }) => name)).size === elements.length);
  return { of, rows: contentRowsOf(of, elements) };
}

function elementOf(name: Packed, value: Bytes): Element {
  return { name: typeof name === 'object' ? keyOfBytes(name) : String(name), value };
}

function pairsOf(items: readonly Packed[]): (readonly [Packed, Packed])[] {
  check(items.length % 2 === 0);
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i]!, items[2 * i + 1]!]);
}

function readTextScore(reader: RdbReader): number {
  const length = reader.byte();
  return [NaN, Infinity, -Infinity][length - 253] ?? scoreOfPacked(reader.take(length));
}

function scoreOfPacked(item: Packed): number {
  if (typeof item !== 'object') return Number(item);
  const text = item.length > textBytesMax ? '' : keyOfBytes(item);
  return text === 'inf' ? Infinity : text === '-inf' ? -Infinity : number.test(text) ? Number(text) : NaN;
}
