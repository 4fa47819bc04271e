import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { createBrotliDecompress } from 'node:zlib';

/** Returns the revisions of a trace in the order of their time, each `{ at, user, page, comment, text }`. */
export async function readTrace(path) {
  const revisions = [];
  const input = createReadStream(path).pipe(createBrotliDecompress());
  for await (const line of createInterface({ input })) revisions.push(JSON.parse(line));
  return revisions.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
