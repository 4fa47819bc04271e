import { keyOfBytes, type Result, success } from '../../foundation/base/index.ts';
import type { Answer, SimpleAnswer } from '../../store/command/index.ts';
import { ask } from './ask.ts';
import type { Codecs, Row } from './codecs.ts';
import { bytesKey } from './keyCodec.ts';
import { snapshotBytesMax, snapshotRowsMax } from './limits.ts';
import { asBytes, boundsOf, type RangeQuery } from './rangeQuery.ts';
import type { StoreError } from './storeError.ts';
import { runTransaction } from './transactions/transactionRetry.ts';
import { bytes } from './valueCodec.ts';

/** The keys of a snapshot. */
export type SnapshotQuery<K> = Pick<RangeQuery<K>, 'from' | 'to' | 'prefix'>;

type Rows = SimpleAnswer & { readonly kind: 'rows' };

/**
 * Reads the entries of a range as they were at one moment between the call and its result.
 *
 * A small range is read with one command. That always succeeds, whatever is written meanwhile, because the store locks
 * the range if optimistic reads fail. A larger range is read page by page in a transaction, which starts again if
 * something in the range was written before all of it was read.
 */
export async function snapshotOf<K>(
  { bridge, keys }: Pick<Codecs<K, unknown>, 'bridge' | 'keys'>,
  query: SnapshotQuery<K>,
): Promise<Result<readonly Row[], StoreError>> {
  const limits = { rowsMax: snapshotRowsMax, bytesMax: snapshotBytesMax, isDown: false, withValues: true };
  const commands = [{ kind: 'range', ...boundsOf(keys, query), ...limits } as const];
  const answer = await ask(bridge, { kind: 'transaction', checks: [], ranges: [], commands });
  if (!answer.ok) return answer;

  const rows = rowsIn(answer.value);
  if (rows?.more === false) return success(rows.rows);

  // Pages continue by the bytes of the last key, because a codec may decode and encode a key to another one. There is
  // no limit, since a caller of `snapshot` expects to hold all entries in memory.
  const whole = { ...asBytes(keys, query), limit: Number.POSITIVE_INFINITY };
  const entries = await runTransaction({ bridge, keys: bytesKey, values: bytes }, (tx) => tx.range(whole));
  if (!entries.ok) return entries;
  return success(entries.value.map((entry) => ({ ...entry, key: keyOfBytes(entry.key) })));
}

function rowsIn(answer: Answer): Rows | undefined {
  const first = answer.kind === 'executed' ? answer.answers[0] : undefined;
  return first?.kind === 'rows' ? first : undefined;
}
