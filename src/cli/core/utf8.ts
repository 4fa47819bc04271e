import { TextDecoder } from 'node:util';

/** How UTF-16 files begin: with a byte-order mark, or with an ASCII character and its zero byte. */
const encodings = [
  { encoding: 'utf-16le', isAt: ([a, b]: Buffer) => (a === 0xff && b === 0xfe) || (a !== 0 && b === 0) },
  { encoding: 'utf-16be', isAt: ([a, b]: Buffer) => (a === 0xfe && b === 0xff) || (a === 0 && b !== 0) },
] as const;
const utf8Mark = Buffer.from([0xef, 0xbb, 0xbf]);

/**
 * Converts UTF-16 to UTF-8 and removes the byte-order mark. Other bytes are not changed. Throws a TypeError if the
 * UTF-16 is invalid.
 */
export async function* utf8Of(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let isFirst = true;
  let decoder: TextDecoder | undefined;
  for await (const chunk of withLongFirst(chunks)) {
    if (isFirst) {
      const found = encodings.find(({ isAt }) => isAt(chunk));
      if (found !== undefined) decoder = new TextDecoder(found.encoding, { fatal: true });
    }
    if (decoder !== undefined) yield Buffer.from(decoder.decode(chunk, { stream: true }));
    else yield isFirst && chunk.subarray(0, utf8Mark.length).equals(utf8Mark) ? chunk.subarray(utf8Mark.length) : chunk;
    isFirst = false;
  }
  if (decoder !== undefined) yield Buffer.from(decoder.decode());
}

/** A pipe may deliver the byte-order mark in pieces. */
async function* withLongFirst(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let first: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    if (first === undefined) {
      yield chunk;
      continue;
    }

    first = Buffer.concat([first, chunk]);
    if (first.length < utf8Mark.length) continue;

    yield first;
    first = undefined;
  }
  if (first !== undefined && first.length > 0) yield first;
}

/** The text of a file in UTF-8 or UTF-16, without a byte-order mark. Throws a TypeError if it is in neither. */
export function textOf(bytes: Buffer): string {
  const encoding = encodings.find(({ isAt }) => isAt(bytes))?.encoding ?? 'utf-8';
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}
