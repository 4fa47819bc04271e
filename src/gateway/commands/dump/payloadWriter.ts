import { type Bytes, bytesOfKey, Writer } from '../../../base/index.ts';
import { type BasicCollectionKind, type Element, scoreOf } from '../../../command/index.ts';
import { nameOfRow } from '../../../state/index.ts';
import { crc64 } from './crc64.ts';
import type { Value } from './payloadReader.ts';
import { writeLength, writeString } from './rdbWriter.ts';
import { streamOfRows } from './streamValue.ts';
import { writeStream } from './streamWriter.ts';

/** The simplest type for each value. A server chooses its own encoding when it loads one. */
const types = { plain: 0, list: 1, set: 2, hash: 4, sortedSet: 5, stream: 19 } as const;
/** A server refuses versions above its own. 9 is that of Redis 5 and 6, and 10 that of Redis 7.0. */
const versions = { usual: 9, stream: 10 };

/** The reply of DUMP. */
export function payloadOf(value: Value): Bytes {
  const writer = new Writer();
  writer.u8(types[value.of]);
  if (value.of === 'plain') writeString(writer, value.value);
  else if (value.of === 'stream') writeStream(writer, streamOfRows(value.rows));
  else writeElements(writer, value.of, value.rows);

  writer.u16(value.of === 'stream' ? versions.stream : versions.usual);
  writer.i64(crc64(writer.peek()));
  return writer.take();
}

function writeElements(writer: Writer, of: BasicCollectionKind, rows: readonly Element[]): void {
  writeLength(writer, rows.length);
  for (const { name, value } of rows) {
    if (of !== 'list') writeString(writer, bytesOfKey(nameOfRow(name)));
    if (of === 'sortedSet') writer.f64(scoreOf(value)!);
    else if (of !== 'set') writeString(writer, value);
  }
}
