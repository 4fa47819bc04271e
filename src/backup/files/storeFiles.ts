/* The store in a repository: an export of each cell, so that unchanged keys give unchanged bytes. */
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { amountIn } from '../index.ts';
import { isFirst, jsonLineOf, parseJsonLine, type Row, rowsIn, storedKeyOf } from '../lines/index.ts';
import type { CellStream } from '../writer/index.ts';
import { openSource, type SystemEntry } from '../writer/index.ts';
import { linesIn } from './fileLines.ts';

/** Called before each write with its size. It may delay the backup, and end it by an error. */
export type BeforeWrite = (bytes: number) => Promise<void>;

/** This file has the number of keys in each of the others. */
const countsName = 'counts.json';
/** Each small collection is a piece of its own, and a write for each would take far longer than reading it. */
const writeLengthMin = 64 * 1024;

export async function writeStoreFiles(entry: SystemEntry, directory: string, beforeWrite: BeforeWrite): Promise<void> {
  const { cells } = await openSource(entry);
  const writing = cells.map((cell, i) => writeCell(cell, pathOf(directory, i), beforeWrite));
  try {
    await writeFile(join(directory, countsName), JSON.stringify(await Promise.all(writing)));
  } finally {
    for (const { close } of cells) close();
    await Promise.allSettled(writing);
  }
}

/** Throws if a line is invalid, or a key is missing. */
export async function* readStoreFiles(directory: string): AsyncGenerator<Row> {
  const counts: readonly number[] = JSON.parse(await readFile(join(directory, countsName), 'utf8'));

  for (const [i, expected] of counts.entries()) {
    let keys = 0;
    for await (const row of rowsOfFile(pathOf(directory, i))) {
      if (isFirst(row)) keys++;
      yield row;
    }
    if (keys !== expected) throw new Error(`a file of the store has ${keys} of ${expected} keys`);
  }
}

/** A large set, hash or sorted set has several lines, and only their key shows that they belong together. */
async function* rowsOfFile(path: string): AsyncGenerator<Row> {
  let previousKey: string | undefined;
  for await (const line of linesIn(path)) {
    const row = parseJsonLine(line);
    if (!row.ok) throw new Error(`a line of the store is invalid: ${row.error}`);

    const key = storedKeyOf(row.value);
    yield key === previousKey ? { ...row.value, isRepeated: true } : row.value;
    previousKey = key;
  }
}

/** Throws like `readStoreFiles`. */
export async function checkStoreFiles(directory: string): Promise<void> {
  const rows = readStoreFiles(directory);
  while (!(await rows.next()).done);
}

/** Returns the number of keys. */
async function writeCell({ pieces }: CellStream, path: string, beforeWrite: BeforeWrite): Promise<number> {
  let keys = 0;
  let text = '';
  const flush = async (): Promise<void> => {
    await beforeWrite(Buffer.byteLength(text));
    await appendFile(path, text);
    text = '';
  };

  for await (const piece of pieces) {
    for (const row of rowsIn(piece)) text += `${jsonLineOf(row)}\n`;
    keys += amountIn(piece).keys;
    if (text.length >= writeLengthMin) await flush();
  }

  await flush();
  return keys;
}

function pathOf(directory: string, index: number): string {
  return join(directory, `keys-${index + 1}.jsonl`);
}
