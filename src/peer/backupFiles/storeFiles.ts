/* The store in a repository: an export of each cell, so that unchanged keys give unchanged bytes. */

import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Bytes, type Key, Writer } from '../../foundation/base/index.ts';
import { amountIn, type BackupRecord } from '../../management/backup/index.ts';
import {
  isFirst,
  jsonLineOf,
  parseJsonLine,
  type Row,
  rowsIn,
  storedKeyOf,
} from '../../management/backup/lines/index.ts';
import type { CellStream } from '../../management/backup/writer/index.ts';
import { openSource, type SystemEntry } from '../../management/backup/writer/index.ts';
import { isNodeRow, type RangeProgress, rowChange } from '../../store/state/index.ts';
import { type BeforeWrite, LineFile, lineFeed, linesIn } from './fileLines.ts';
import { bodiesIn, bytesOfFile, frameOf } from './frames.ts';

/** The places in the change log at which the cells were saved. */
export type Origin = readonly RangeProgress[];

export interface ListStart {
  readonly key: Key;
  readonly first: number;
}

/** This file has the number of keys in each of the others. */
const countsName = 'counts.json';
const originName = 'origin.json';
const listsPrefix = 'lists-';
const stagedPrefix = 'staged-';

/**
 * Returns the places of the cells in the change log; undefined unless `entry` asks for them, and all cells tell.
 * `selects`: whether a stored key is wanted.
 */
export async function writeStoreFiles(
  entry: SystemEntry,
  directory: string,
  beforeWrite: BeforeWrite,
  selects: (key: Key) => boolean = () => true,
): Promise<Origin | undefined> {
  const { cells } = await openSource(entry);
  const writing = cells.map((cell, i) =>
    writeCell({ ...cell, pieces: selected(cell.pieces, selects) }, directory, i, beforeWrite),
  );
  try {
    const written = await Promise.all(writing);
    await writeCounts(
      directory,
      written.map(({ keys }) => keys),
    );

    const origin = written.flatMap(({ progress }) => progress ?? []);
    if (origin.length < cells.length) return undefined;

    await writeFile(join(directory, originName), JSON.stringify(origin));
    return origin;
  } finally {
    for (const { close } of cells) close();
    await Promise.allSettled(writing);
  }
}

export function writeCounts(directory: string, counts: readonly number[]): Promise<void> {
  return writeFile(join(directory, countsName), JSON.stringify(counts));
}

/** Undefined for a backup that no change log continues. */
export async function readOrigin(directory: string): Promise<Origin | undefined> {
  const path = join(directory, originName);
  return existsSync(path) ? JSON.parse(await readFile(path, 'utf8')) : undefined;
}

/** Yields the position of the first element of each list, by which the change log names its rows. */
export async function* readListStarts(directory: string): AsyncGenerator<ListStart> {
  for (const name of (await readdir(directory)).filter((one) => one.startsWith(listsPrefix)))
    for await (const line of linesIn(join(directory, name))) yield* JSON.parse(line.toString());
}

/** Yields the rows of copies that were under way, in the form of a chunk's body. */
export async function* readStagedRows(directory: string): AsyncGenerator<Bytes> {
  for (const name of (await readdir(directory)).filter((one) => one.startsWith(stagedPrefix)))
    yield* bodiesIn(bytesOfFile(join(directory, name)));
}

/** Throws if a line is invalid, or a key is missing. */
export async function* readStoreFiles(directory: string): AsyncGenerator<Row> {
  const counts: readonly number[] = JSON.parse(await readFile(join(directory, countsName), 'utf8'));

  for (const [i, expected] of counts.entries()) {
    let keys = 0;
    for await (const row of rowsOfFile(keysPathOf(directory, i))) {
      if (isFirst(row)) keys++;
      yield row;
    }
    if (keys !== expected) throw new Error(`a file of the store has ${keys} of ${expected} keys`);
  }
}

/** A large set, hash or sorted set has several lines, and only their key shows that they belong together. */
export async function* rowsOfFile(path: string): AsyncGenerator<Row> {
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

async function* selected(pieces: CellStream['pieces'], selects: (key: Key) => boolean): CellStream['pieces'] {
  for await (const piece of pieces) {
    if (piece.kind === 'rows') yield { ...piece, rows: piece.rows.filter(({ key }) => selects(key)) };
    else if (piece.kind !== 'elements' || selects(piece.key)) yield piece;
  }
}

async function writeCell({ cell, pieces }: CellStream, directory: string, index: number, beforeWrite: BeforeWrite) {
  const file = new LineFile(keysPathOf(directory, index), beforeWrite);
  let keys = 0;
  let progress: RangeProgress | undefined;

  for await (const piece of pieces) {
    if (piece.kind === 'logPlace')
      progress = { from: cell.from, to: cell.to, ...piece.place, closedVersion: piece.place.version };
    if (piece.kind === 'listStarts')
      await appendFile(join(directory, `${listsPrefix}${index + 1}.jsonl`), `${JSON.stringify(piece.lists)}\n`);
    if (piece.kind === 'stagedRows') await appendStagedRows(directory, index, piece);

    await file.add(rowsIn(piece).map(jsonLineOf));
    keys += amountIn(piece).keys;
  }

  await file.flush();
  return { keys, progress };
}

export async function appendStagedRows(
  directory: string,
  index: number,
  { key, rows }: BackupRecord & { readonly kind: 'stagedRows' },
): Promise<void> {
  const writer = new Writer();
  for (const { name, value: bytes } of rows.filter((row) => !isNodeRow(row.name))) {
    const value = { bytes, at: 0, end: bytes.length };
    rowChange.write(writer, { kind: 'putElement', version: 0, key, name, value, isNew: true });
  }

  if (writer.length > 0) await appendFile(join(directory, `${stagedPrefix}${index + 1}.log`), frameOf(writer.peek()));
}

export function keysPathOf(directory: string, index: number): string {
  return join(directory, `keys-${index + 1}.jsonl`);
}

/** Yields a folder with one file of keys: their number in a line, and then that file. */
export async function* sendStoreFiles(directory: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(`${await readFile(join(directory, countsName), 'utf8')}\n`);
  yield* bytesOfFile(keysPathOf(directory, 0));
}

/** Writes what `sendStoreFiles` has yielded into a new folder. Throws if a key is missing. */
export async function receiveStoreFiles(
  bytes: AsyncIterable<Uint8Array>,
  directory: string,
  beforeWrite: BeforeWrite,
): Promise<void> {
  const counts = join(directory, countsName);
  const keys = keysPathOf(directory, 0);
  await mkdir(directory);
  await writeFile(keys, '');

  let hasCounts = false;
  for await (const part of bytes) {
    const end: number = hasCounts ? -1 : part.indexOf(lineFeed);
    await beforeWrite(part.length);

    if (!hasCounts) await appendFile(counts, end < 0 ? part : part.subarray(0, end));
    hasCounts ||= end >= 0;
    if (hasCounts) await appendFile(keys, part.subarray(end + 1));
  }

  await checkStoreFiles(directory);
}
