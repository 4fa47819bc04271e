import {
  type Bytes,
  bytesOfKey,
  concatBytes,
  emptyBytes,
  keyOfBytes,
  type Result,
  success,
} from '../../../foundation/base/index.ts';
import { withoutAppStores } from '../../../store/command/index.ts';
import { bytes, bytesKey, type RangeQuery, type Store, type StoreError } from '../index.ts';
import { deletedPerTransaction } from './limits.ts';

/**
 * Deletes all values of a range, also those that other programs wrote, and returns their number. Sets and other
 * collections remain, because `range` does not list them: delete each of them with `store.delete`. This is not one
 * transaction but several: concurrent readers may see some of the values, and after a failure the rest remains. A value
 * that is written meanwhile may remain. So do the stores of applications, unless the range lies within them.
 */
export async function deleteRange<K, V>(
  store: Store<K, V>,
  query: Pick<RangeQuery<K>, 'from' | 'to' | 'prefix' | 'after'>,
): Promise<Result<number, StoreError>> {
  // The codecs of the store may be unable to decode the keys and values of other programs.
  const { from = emptyBytes, to } = store.asBytes(query).query;
  const all = store.as(bytesKey, bytes);
  let count = 0;

  // The query may have been made to list a page. Its limit does not apply here.
  for (const part of withoutAppStores({ from: keyOfBytes(from), to: to && keyOfBytes(to) })) {
    const end = part.to === undefined ? undefined : { to: bytesOfKey(part.to) };
    const deleted = await deleteSlices(all, { from: bytesOfKey(part.from), ...end });
    if (!deleted.ok) return deleted;

    count += deleted.value;
  }

  return success(count);
}

async function deleteSlices(all: Store<Bytes, Bytes>, whole: RangeQuery<Bytes>): Promise<Result<number, StoreError>> {
  let count = 0;

  for (let rest: RangeQuery<Bytes> = whole; ;) {
    // A page ends early if its values are long, but a transaction reads the whole slice.
    const page = await all.range({ ...rest, limit: deletedPerTransaction });
    if (!page.ok) return page;

    const last = page.value.entries.at(-1);
    if (last === undefined) return success(count);

    const slice = { ...rest, to: behind(last.key) };
    const deleted = await all.transact(async (tx) => {
      const entries = await tx.range(slice);
      for (const { key } of entries) tx.delete(key);
      return entries.length;
    });

    if (!deleted.ok) return deleted;

    count += deleted.value;
    rest = { ...whole, after: last.key };
  }
}

/** The first key after this one. */
function behind(key: Bytes): Bytes {
  return concatBytes([key, new Uint8Array(1)]);
}
