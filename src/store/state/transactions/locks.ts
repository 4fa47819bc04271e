import { compareKeys, enclosingRange, type Key, type Range } from '../../../foundation/base/index.ts';
import type { Footprint, TransactionRecord } from '../../command/index.ts';
import { noExpiry } from '../item.ts';
import type { StateData } from '../stateData.ts';

const none: readonly never[] = [];

/**
 * The locks of a transaction. A key that it reads and that can expire gets an exclusive lock: its expiry is a change
 * that others must not see before the transaction is decided.
 */
export function locksOf(
  data: StateData,
  { reads, ranges, writes }: Footprint,
): Pick<TransactionRecord, 'sharedKeys' | 'ownKeys'> {
  if (reads.length === 0 && ranges.length === 0 && writes.length === 1) return { sharedKeys: none, ownKeys: writes };

  const own = new Set<Key>(writes);
  const shared = new Set<Key>();
  // A key that has expired but is not removed yet counts as missing, and a lock of a range around it does not include
  // it.
  for (const key of reads) ((data.live(key)?.dueAtMs ?? noExpiry) === noExpiry ? shared : own).add(key);

  // Reading a range takes time for each key, so it is skipped if no key of the cell expires.
  for (const range of data.nextExpiryMs() === undefined ? none : apart(ranges)) {
    for (const [key, { dueAtMs }] of data.liveItems(range, false)) if (dueAtMs !== noExpiry) own.add(key);
  }

  for (const key of own) shared.delete(key);
  return { sharedKeys: [...shared], ownKeys: [...own] };
}

/** The same keys as sorted ranges that do not overlap. A transaction may read the same range a thousand times. */
export function apart(ranges: readonly Range[]): Range[] {
  const united: Range[] = [];
  for (const range of [...ranges].sort((a, b) => compareKeys(a.from, b.from))) {
    const last = united.at(-1);
    if (last === undefined || (last.to !== undefined && last.to < range.from)) united.push(range);
    else united[united.length - 1] = enclosingRange(last, range);
  }
  return united;
}
