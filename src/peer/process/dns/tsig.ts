import { createHmac, timingSafeEqual } from 'node:crypto';
import { tsigFudgeSeconds } from './limits.ts';

/** A shared secret that signs DNS messages (RFC 8945). */
export interface TsigKey {
  readonly keyName: string;
  /** Such as `hmac-sha256`. */
  readonly algorithm: string;
  /** In base64. */
  readonly secret: string;
}

const tsigType = 250;
const anyClass = 255;
const headerBytes = 12;
const additionalCountAt = 10;
const timeBytes = 6;
const errors: Readonly<Record<number, string>> = {
  16: 'the secret is invalid (BADSIG)',
  17: 'it does not know the key (BADKEY)',
  18: `its clock differs by more than ${tsigFudgeSeconds / 60} minutes (BADTIME)`,
};

/** Returns a message with its signature as the last record. `mac` is needed to verify the response. */
export function sign(message: Buffer, key: TsigKey, nowMs: number): { signed: Buffer; mac: Buffer } {
  const time = Buffer.concat([Buffer.alloc(timeBytes), numbers(tsigFudgeSeconds)]);
  time.writeUIntBE(Math.floor(nowMs / 1_000), 0, timeBytes);

  const noError = numbers(0, 0);
  const mac = macOf(key, [message], time, noError);
  const data = Buffer.concat([nameOf(key.algorithm), time, numbers(mac.length), mac, message.subarray(0, 2), noError]);
  const signed = Buffer.concat([message, nameOf(key.keyName), numbers(tsigType, anyClass, 0, 0, data.length), data]);
  signed.writeUInt16BE(message.readUInt16BE(additionalCountAt) + 1, additionalCountAt);

  return { signed, mac };
}

/** Returns why a response does not prove that its server has the key; undefined if it does. Throws if it is cut short. */
export function signatureProblem(response: Buffer, key: TsigKey, requestMac: Buffer): string | undefined {
  const recordAt = lastRecordAt(response);
  const typeAt = recordAt === undefined ? undefined : afterName(response, recordAt);
  if (typeAt === undefined || response.readUInt16BE(typeAt) !== tsigType) return 'its response is not signed';

  const timeAt = afterName(response, typeAt + 10);
  const macAt = timeAt + timeBytes + 4;
  const idAt = macAt + response.readUInt16BE(macAt - 2);
  const error = response.readUInt16BE(idAt + 2);
  if (error !== 0) return errors[error] ?? `it refuses the signature with error ${error}`;

  const message = Buffer.from(response.subarray(0, recordAt));
  response.copy(message, 0, idAt, idAt + 2);
  message.writeUInt16BE(message.readUInt16BE(additionalCountAt) - 1, additionalCountAt);

  // The signature covers that of the request, so an old response cannot be replayed.
  const covered = [numbers(requestMac.length), requestMac, message];
  const expected = macOf(key, covered, response.subarray(timeAt, macAt - 2), response.subarray(idAt + 2));
  const mac = response.subarray(macAt, idAt);
  return mac.length === expected.length && timingSafeEqual(mac, expected)
    ? undefined
    : 'its response has an invalid signature';
}

/** `time` has the fudge after it, and `outcome` is the error with the other data. */
function macOf(
  { keyName, algorithm, secret }: TsigKey,
  covered: readonly Buffer[],
  time: Buffer,
  outcome: Buffer,
): Buffer {
  const variables = [nameOf(keyName), numbers(anyClass, 0, 0), nameOf(algorithm), time, outcome];
  const hmac = createHmac(algorithm.replace('hmac-', ''), Buffer.from(secret, 'base64'));

  return hmac.update(Buffer.concat([...covered, ...variables])).digest();
}

/** Returns undefined if the message has no additional record. */
function lastRecordAt(message: Buffer): number | undefined {
  const [questions = 0, ...sections] = [4, 6, 8, additionalCountAt].map((at) => message.readUInt16BE(at));
  if (sections.at(-1) === 0) return undefined;

  let at = headerBytes;
  for (let i = 0; i < questions; i++) at = afterName(message, at) + 4;

  for (let left = sections.reduce((sum, count) => sum + count); left > 1; left--) {
    const lengthAt = afterName(message, at) + 8;
    at = lengthAt + 2 + message.readUInt16BE(lengthAt);
  }

  return at;
}

/** A name ends with an empty label, or with a pointer of two bytes. */
function afterName(message: Buffer, from: number): number {
  for (let at = from; ;) {
    const length = message.readUInt8(at);
    if (length >= 0xc0) return at + 2;

    at += 1 + length;
    if (length === 0) return at;
  }
}

function nameOf(name: string): Buffer {
  const labels = [...name.split('.'), ''].map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  return Buffer.concat(labels);
}

/** Returns numbers of 16 bits. */
function numbers(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}
