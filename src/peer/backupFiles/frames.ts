/* Files and responses that are sequences of values, each after its length and its checksum. */
import { createReadStream } from 'node:fs';
import { crc32 } from 'node:zlib';
import { type Bytes, encode, parse } from '../../foundation/base/index.ts';
import { type ChangeChunk, changeChunk, chunkBytesMax } from '../../store/state/index.ts';

const headerBytes = 8;
const bodyBytesMax = 2 * chunkBytesMax;
const readBytes = 1024 * 1024;

export function frameOf(body: Bytes): Buffer {
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32BE(body.length);
  header.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([header, body]);
}

export function frameOfChunk(chunk: ChangeChunk): Buffer {
  return frameOf(encode(changeChunk, chunk));
}

/** Yields the bodies up to the first frame that is damaged or incomplete. A crash leaves such an end. */
export async function* bodiesIn(source: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let parts: Uint8Array[] = [];
  let length = 0;
  let wanted = headerBytes;

  for await (const part of source) {
    parts.push(part);
    length += part.length;
    if (length < wanted) continue;

    let rest = Buffer.concat(parts);
    for (wanted = lengthOfFrame(rest); rest.length >= wanted; wanted = lengthOfFrame(rest)) {
      const body = rest.subarray(headerBytes, wanted);
      if (body.length === 0 || crc32(body) !== rest.readUInt32BE(4)) return;

      yield body;
      rest = rest.subarray(wanted);
    }

    if (wanted > headerBytes + bodyBytesMax) return;
    parts = [rest];
    length = rest.length;
  }
}

function lengthOfFrame(bytes: Buffer): number {
  return headerBytes + (bytes.length < headerBytes ? 0 : bytes.readUInt32BE(0));
}

/** Like `bodiesIn`. `LogProgress` notices what is missing. */
export async function* chunksIn(source: AsyncIterable<Uint8Array>): AsyncGenerator<ChangeChunk> {
  for await (const body of bodiesIn(source)) {
    const chunk = parse(changeChunk, body);
    if (!chunk.ok) return;

    yield chunk.value;
  }
}

/** Yields nothing if the file is missing. */
export async function* bytesOfFile(path: string): AsyncGenerator<Uint8Array> {
  try {
    yield* createReadStream(path, { highWaterMark: readBytes });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
