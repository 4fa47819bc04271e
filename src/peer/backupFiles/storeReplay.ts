import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fullRange, type Key } from '../../foundation/base/index.ts';
import { jsonLineOf, type Row, storedKeyOf } from '../../management/backup/lines/index.ts';
import { type ChangeChunk, LogProgress, lastVersionAt } from '../../store/state/index.ts';
import { changedRows } from './changedRows.ts';
import { ChangePartitions, type Changes } from './changePartitions.ts';
import { type BeforeWrite, LineFile, linesIn } from './fileLines.ts';
import { bytesOfFile, chunksIn } from './frames.ts';
import {
  keysPathOf,
  type ListStart,
  type Origin,
  readListStarts,
  readStagedRows,
  readStoreFiles,
  rowsOfFile,
  writeCounts,
} from './storeFiles.ts';

export interface StoreReplay {
  /** The folder of a base backup, and its places in the change log. */
  readonly base: string;
  readonly origin: Origin;
  /** The files with the changes, in their order. */
  readonly pieces: readonly string[];
  readonly atMs: number;
  /** Missing: the last one of that millisecond. */
  readonly lastVersion?: number;
  /** A new folder for the result, which `readStoreFiles` reads. */
  readonly target: string;
  readonly beforeWrite: BeforeWrite;
  /** Whether a stored key is wanted. */
  selects(key: Key): boolean;
}

/** Yields the chunks of some files that continue `progress`, and moves that on. */
export async function* continuingChunks(progress: LogProgress, pieces: readonly string[]): AsyncGenerator<ChangeChunk> {
  for (const path of pieces) for await (const chunk of chunksIn(bytesOfFile(path))) yield* progress.take(chunk);
}

/** Writes the keys as they were at a time. The changes must reach it. `partitionBytes`: those of them in memory at once. */
export async function replayStore(replay: StoreReplay, partitionBytes?: number): Promise<void> {
  const { atMs, target, beforeWrite, selects } = replay;
  const directory = join(target, 'partitions');
  await mkdir(directory, { recursive: true });

  const partitions = new ChangePartitions({
    directory,
    beforeWrite,
    lastVersion: replay.lastVersion ?? lastVersionAt(atMs),
    selects,
    chunks: () => changesAfterBase(replay),
  });
  await partitions.write(partitionBytes);
  await divideBase(replay, partitions, directory);

  const result = new LineFile(keysPathOf(target, 0), beforeWrite);
  let keys = 0;
  let lastKey: Key | undefined;

  for (let partition = 0; partition < partitions.count; partition++) {
    const changes = await partitions.read(partition);
    const listStarts = await listStartsIn(join(directory, `lists-${partition}`));

    for await (const row of changedRows(rowsOfFile(keysPathOf(directory, partition)), { changes, listStarts, atMs })) {
      const key = storedKeyOf(row);
      if (!selects(key) || (row.expiresAtMs ?? Infinity) <= atMs) continue;

      if (key !== lastKey) keys++;
      lastKey = key;
      await result.add([jsonLineOf(row)]);
    }
  }

  await result.flush();
  await writeCounts(target, [keys]);
  await rm(directory, { recursive: true });
}

async function* changesAfterBase({ base, origin, pieces }: StoreReplay): AsyncGenerator<Changes> {
  for await (const body of readStagedRows(base)) yield { ...fullRange, hasChanges: true, hasSwaps: false, body };
  yield* continuingChunks(new LogProgress(origin), pieces);
}

async function divideBase(
  { base, beforeWrite }: StoreReplay,
  partitions: ChangePartitions,
  directory: string,
): Promise<void> {
  async function divide<T>(
    all: AsyncIterable<T>,
    pathOf: (partition: number) => string,
    keyOf: (one: T) => Key,
    lineOf: (one: T) => string,
  ) {
    const files = Array.from(
      { length: partitions.count },
      (_, partition) => new LineFile(pathOf(partition), beforeWrite),
    );

    for await (const one of all) {
      const partition = partitions.partitionOf(keyOf(one));
      if (partition !== undefined) await files[partition]!.add([lineOf(one)]);
    }

    for (const file of files) await file.flush();
  }

  await divide<Row>(readStoreFiles(base), (partition) => keysPathOf(directory, partition), storedKeyOf, jsonLineOf);
  await divide(
    readListStarts(base),
    (partition) => join(directory, `lists-${partition}`),
    ({ key }) => key,
    JSON.stringify,
  );
}

async function listStartsIn(path: string): Promise<ReadonlyMap<Key, number>> {
  const starts = new Map<Key, number>();
  for await (const line of linesIn(path)) {
    const { key, first }: ListStart = JSON.parse(line.toString());
    starts.set(key, first);
  }

  return starts;
}
