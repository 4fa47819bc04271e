import { json } from '../../../client/index.ts';
import { type RecordStore, recordName } from '../records/recordStore.ts';

/** The reason for a request that needs records which cannot be read. */
export const unreachable = 'the store is unreachable. selfman status shows why';

/** Returns the records with a prefix, by the rest of their names; undefined while the store is unreachable. */
export async function readAll<T>(records: RecordStore, prefix: string): Promise<ReadonlyMap<string, T> | undefined> {
  const found = new Map<string, T>();
  for await (const row of records.as(recordName, json<T>()).scan({ prefix })) {
    if (!row.ok) return undefined;
    found.set(row.value.key.slice(prefix.length), row.value.value);
  }
  return found;
}
