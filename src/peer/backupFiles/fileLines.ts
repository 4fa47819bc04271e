import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';

/** Called before each write with its size. It may delay the work, and end it by an error. */
export type BeforeWrite = (bytes: number) => Promise<void>;

export const lineFeed = 10;
/** A write for each short line would take far longer than making it. */
const writeLengthMin = 64 * 1024;

/** Appends lines to a file. It exists after the first `flush`. */
export class LineFile {
  readonly #path: string;
  readonly #beforeWrite: BeforeWrite;
  #text = '';

  constructor(path: string, beforeWrite: BeforeWrite) {
    this.#path = path;
    this.#beforeWrite = beforeWrite;
  }

  async add(lines: readonly string[]): Promise<void> {
    for (const line of lines) this.#text += `${line}\n`;
    if (this.#text.length >= writeLengthMin) await this.flush();
  }

  async flush(): Promise<void> {
    await this.#beforeWrite(Buffer.byteLength(this.#text));
    await appendFile(this.#path, this.#text);
    this.#text = '';
  }
}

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
