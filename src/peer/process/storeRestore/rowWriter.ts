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
import { errorsOfRequests, programOfRequests } from '../../../redis/gateway/index.ts';
import { writtenBytesMax, writtenKeysMax } from './limits.ts';
import type { StoreSpace } from './storeSpace.ts';

/** Writes rows into an empty store: those of one key in their order, and many keys at once. Returns the number of keys. */
export async function writeRows(space: StoreSpace, rows: AsyncIterable<Row>): Promise<number> {
  const waiting = new Map<Key, Row[]>();
  let bytes = 0;
  let keys = 0;

  const flush = async (): Promise<void> => {
    const writing = [...waiting.values()].map(async (ofKey) => {
      for (const row of ofKey) await writeRow(space, row);
    });
    waiting.clear();
    bytes = 0;

    // No write may be under way after a failure.
    await Promise.allSettled(writing);
    await Promise.all(writing);
  };

  for await (const row of rows) {
    const key = storedKeyOf(row);
    waiting.set(key, [...(waiting.get(key) ?? []), row]);
    bytes += bytesOfRow(row);
    if (isFirst(row)) keys++;

    if (waiting.size >= writtenKeysMax || bytes >= writtenBytesMax) await flush();
  }

  await flush();
  return keys;
}

async function writeRow(space: StoreSpace, row: Row): Promise<void> {
  const key = storedKeyOf(row);
  if (!('of' in row)) {
    const expiry =
      row.expiresAtMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'at', atMs: row.expiresAtMs } as const);
    await space.askStored({
      kind: 'put',
      key,
      value: row.value,
      when: { kind: 'always' },
      expiry,
      returnPrevious: false,
    });
    return;
  }

  for (const part of partsOf(row)) {
    const requests = commandsOf(part).map((words) => words.map((word) => word.toString('latin1')));
    const answer = await space.askStored(programOfRequests(key, row.database ?? 0, requests));

    const error = errorsOfRequests(answer).find((text) => !repeatedStreamWrite.test(text));
    if (error !== undefined)
      throw new Error(`the key ${JSON.stringify(row.key.toString().slice(0, 200))} is refused: ${error}`);
  }
}
