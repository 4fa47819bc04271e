import { contains, type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import type { Work } from '../../../store/command/index.ts';

type RangeCheck = Work['ranges'][number];

/** A range that was read, with the versions of its entries. */
export interface SeenRange extends Range {
  readonly versions: ReadonlyMap<Key, number>;
}

/** Whether the version of a key differs from that in the range. Then the two were read at different moments. */
export function contradicts(range: SeenRange, key: Key, version: number): boolean {
  return contains(range, key) && (range.versions.get(key) ?? 0) !== version;
}

/**
 * The checks that prove that a range is unchanged. Keys that are checked separately and are not plain values, such as
 * sets, are left out: they split the range into parts, and the entries of each part are counted. That works also if the
 * parts are in different cells.
 */
export function checksOf({ versions, from, to }: SeenRange, others: Iterable<Key>): readonly RangeCheck[] {
  const cuts = [...others].filter((key) => contains({ from, to }, key)).sort((a, b) => (a < b ? -1 : 1));
  const starts = [from, ...cuts.map(keyAfter)];
  return starts.flatMap((start, i) => {
    const part = { from: start, to: cuts[i] ?? to };
    if (part.to !== undefined && part.from >= part.to) return [];
    const held = [...versions].filter(([key]) => contains(part, key)).map(([, version]) => version);
    return [{ ...part, count: held.length, newestVersion: Math.max(0, ...held) }];
  });
}
