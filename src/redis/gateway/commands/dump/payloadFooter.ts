import { type Bytes, failure, type Result, success, type Writer } from '../../../../foundation/base/index.ts';
import { crc64 } from './crc64.ts';
import { RdbReader } from './rdbReader.ts';

/** Valkey numbers its versions from 80 on. */
const valkeyVersions = { first: 80, last: 99 };
const footerBytes = 10;

/** Ends a payload with its RDB version and its checksum. */
export function sealPayload(writer: Writer, version: number): Bytes {
  writer.u16(version);
  writer.i64(crc64(writer.peek()));

  return writer.take();
}

/** Checks the footer of a payload. The failure is the error reply. */
export function bodyOfPayload(payload: Bytes): Result<{ readonly body: Bytes; readonly isValkey: boolean }, string> {
  const end = payload.length - footerBytes;
  const footer = new RdbReader(payload.subarray(end));
  const version = end < 0 ? Infinity : footer.unsigned(2);
  if (version > valkeyVersions.last || footer.signed(8) !== crc64(payload.subarray(0, end + 2)))
    return failure('ERR DUMP payload version or checksum are wrong');

  return success({ body: payload.subarray(0, end), isValkey: version >= valkeyVersions.first });
}
