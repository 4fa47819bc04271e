import { createReadStream } from 'node:fs';

const lineFeed = 10;

/** Yields the lines of a file without their ends. Throws if the last one has no end. */
export async function* linesIn(path: string): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    let from = 0;
    for (let end = chunk.indexOf(lineFeed); end >= 0; end = chunk.indexOf(lineFeed, from)) {
      yield Buffer.concat([...parts, chunk.subarray(from, end)]);
      parts = [];
      from = end + 1;
    }
    if (from < chunk.length) parts.push(chunk.subarray(from));
  }

  if (parts.length > 0) throw new Error(`${path} ends within a line`);
}
