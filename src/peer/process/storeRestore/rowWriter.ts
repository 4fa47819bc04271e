import type { Key } from '../../../foundation/base/index.ts';
import {
  bytesOfRow,
  commandsOf,
  isFirst,
  partsOf,
  type Row,
  repeatedStreamWrite,
  storedKeyOf,
} from '../../../management/backup/lines/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import { writtenBytesMax, writtenKeysMax } from './limits.ts';
import { putOf, type StoreSpace } from './storeSpace.ts';

/** Writes rows into an empty store: those of one key in their order, and many keys at once. Returns the number of keys. */
export async function writeRows(space: StoreSpace, rows: AsyncIterable<Row>): Promise<number> {
  const waiting = new Map<Key, Row[]>();
  let bytes = 0;
  let keys = 0;

  const flush = async (): Promise<void> => {
    const batches = [...waiting.values()];
    waiting.clear();
    bytes = 0;

    const puts = batches.flat().flatMap(putsOf);
    const writing = batches.map(async (ofKey) => {
      for (const row of ofKey) if ('of' in row) await writeCollection(space, row);
    });
    if (puts.length > 0) writing.push(space.write(puts));

    // No write may be under way after a failure.
    await Promise.allSettled(writing);
    await Promise.all(writing);
  };

  for await (const row of rows) {
    if (waiting.size >= writtenKeysMax || bytes + bytesOfRow(row) > writtenBytesMax) await flush();

    const key = storedKeyOf(row);
    waiting.set(key, [...(waiting.get(key) ?? []), row]);
    bytes += bytesOfRow(row);
    if (isFirst(row)) keys++;
  }

  await flush();
  return keys;
}

function putsOf(row: Row): readonly SimpleCommand[] {
  if ('of' in row) return [];

  const put = putOf(storedKeyOf(row), row.value);
  return [row.expiresAtMs === undefined ? put : { ...put, expiry: { kind: 'at', atMs: row.expiresAtMs } }];
}

async function writeCollection(space: StoreSpace, row: Extract<Row, { readonly of: unknown }>): Promise<void> {
  for (const part of partsOf(row)) {
    const requests = commandsOf(part).map((words) => words.map((word) => word.toString('latin1')));
    const errors = await space.execute(storedKeyOf(row), row.database ?? 0, requests);

    const error = errors.find((text) => !repeatedStreamWrite.test(text));
    if (error !== undefined)
      throw new Error(`the key ${JSON.stringify(row.key.toString().slice(0, 200))} is refused: ${error}`);
  }
}
