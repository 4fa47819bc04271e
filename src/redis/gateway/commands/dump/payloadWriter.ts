import { type Bytes, bytesOfKey, Writer } from '../../../../foundation/base/index.ts';
import {
  type BasicCollectionKind,
  type Element,
  type Field,
  fieldsOfRows,
  scoreOf,
} from '../../../../store/command/index.ts';
import { nameOfRow } from '../../../../store/state/index.ts';
import { sealPayload } from './payloadFooter.ts';
import type { Value } from './payloadReader.ts';
import { writeLength, writeString } from './rdbWriter.ts';
import { streamOfRows } from './streamValue.ts';
import { writeStream } from './streamWriter.ts';

/** The simplest type for each value. A server chooses its own encoding when it loads one. */
const types = { plain: 0, list: 1, set: 2, hash: 4, sortedSet: 5, stream: 19, expiringHash: 24 } as const;
/** A server refuses versions above its own. 9 is that of Redis 5 and 6, 10 that of 7.0, and 12 that of 7.4. */
const versions: Readonly<Partial<Record<keyof typeof types, number>>> = { stream: 10, expiringHash: 12 };
const usualVersion = 9;

/** The reply of DUMP. */
export function payloadOf(value: Value): Bytes {
  const writer = new Writer();
  const fields = value.of === 'hash' ? fieldsOfRows(value.rows) : [];
  const type = fields.some(({ expiresAtMs }) => expiresAtMs !== undefined) ? 'expiringHash' : value.of;

  writer.u8(types[type]);
  if (type === 'expiringHash') writeExpiringFields(writer, fields);
  else if (value.of === 'plain') writeString(writer, value.value);
  else if (value.of === 'stream') writeStream(writer, streamOfRows(value.rows));
  else writeElements(writer, value.of, value.rows);

  return sealPayload(writer, versions[type] ?? usualVersion);
}

function writeElements(writer: Writer, of: BasicCollectionKind, rows: readonly Element[]): void {
  writeLength(writer, rows.length);
  for (const { name, value } of rows) {
    if (of !== 'list') writeString(writer, bytesOfKey(nameOfRow(name)));
    if (of === 'sortedSet') writer.f64(scoreOf(value)!);
    else if (of !== 'set') writeString(writer, value);
  }
}

function writeExpiringFields(writer: Writer, fields: readonly Field[]): void {
  const earliestMs = fields.reduce((least, { expiresAtMs = least }) => Math.min(least, expiresAtMs), Infinity);
  writer.i64(BigInt(earliestMs));
  writeLength(writer, fields.length);

  for (const { name, value, expiresAtMs } of fields) {
    writeLength(writer, expiresAtMs === undefined ? 0 : expiresAtMs - earliestMs + 1);
    writeString(writer, bytesOfKey(nameOfRow(name)));
    writeString(writer, value);
  }
}
