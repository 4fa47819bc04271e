import { type Key, keyAfter } from '../../../foundation/base/index.ts';
import { Collection, hasLegacyRows } from '../collections/collection.ts';
import type { Item } from '../item.ts';
import { bytesPerWork, conversionEveryMs, conversionWorkMax, passedKeyWork } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { SortedSet } from './sortedSet.ts';

/** The log time of the next step of the conversion. Infinite if all sorted sets are converted. */
export function nextConversionMs({ unconvertedFrom, timeMs }: StateData): number {
  if (unconvertedFrom === undefined) return Number.POSITIVE_INFINITY;
  return (Math.floor(timeMs / conversionEveryMs) + 1) * conversionEveryMs;
}

/** Continues the pass over the cell's keys that gives each sorted set its rank index (COL-4). */
export function convertSome(data: StateData): void {
  let work = 0;
  while (work < conversionWorkMax && data.unconvertedFrom !== undefined && !data.isDamaged) {
    const found = findUnconverted(data, data.unconvertedFrom, conversionWorkMax - work);
    data.unconvertedFrom = found.key;
    work += found.work;
    if (found.key === undefined || work >= conversionWorkMax) return;

    // The write intents of a locked key refer to its rows as they are.
    if (!data.isUnlocked(found.key)) return;
    work += convert(data, found.key, conversionWorkMax - work);
  }
}

/** The next sorted set with order rows, or the key at which the work ran out. Undefined at the end of the cell. */
function findUnconverted(data: StateData, from: Key, workMax: number): { key: Key | undefined; work: number } {
  let work = 1;
  for (const [key, item] of data.items({ from, to: undefined })) {
    if (hasOrderRows(item) && item.expiresAtMs > data.timeMs) return { key, work };
    work += passedKeyWork + item.rowLength / bytesPerWork;
    if (work >= workMax) return { key: keyAfter(key), work };
  }
  return { key: undefined, work };
}

function hasOrderRows(item: Item): boolean {
  return item.kind === 'sortedSet' && hasLegacyRows(item.kind, item.collectionHeader);
}

/** The key gets a new version, because a script over several cells may hold copies of its rows (SCRIPT-3). */
function convert(data: StateData, key: Key, workMax: number): number {
  data.beginOperation();
  const rows = Collection.of(data, key, 'sortedSet')!;
  const sorted = new SortedSet(rows);
  const work = sorted.convert(workMax);

  sorted.close();
  data.unreported(() => rows.close());
  return work;
}
