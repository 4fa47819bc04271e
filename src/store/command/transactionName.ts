import {
  f64,
  type Infer,
  intersection,
  key,
  list,
  optional,
  type Range,
  record,
  text,
} from '../../foundation/base/index.ts';

/** A range of keys: `from` included, `to` excluded. Without `to` it has no upper end. */
export const keyRange = record({ from: key, to: optional(key) });

/**
 * A transaction over several cells, as each participant knows it. Participants are ranges, not cells: the cell that
 * holds a part of them at the time of a request answers for that part, however cells were split since.
 */
export const transactionName = record({
  /** Random, chosen by the coordinator for each attempt. */
  id: text,
  /** The coordinator's clock at the start of the transaction, in milliseconds since 1970. */
  beganMs: f64,
  /** Ranges that do not overlap, in order. */
  participants: list(keyRange),
});
export type TransactionName = Infer<typeof transactionName>;

const alone = 'two-phase ';

/** The id of a transaction that only the peer at that address may decide (two-phase commit). */
export function twoPhaseId(address: string, id: string): string {
  return `${alone}${address} ${id}`;
}

/** The address of the only peer that may decide the transaction. Undefined if every peer may. */
export function coordinatorOf({ id }: Pick<TransactionName, 'id'>): string | undefined {
  return id.startsWith(alone) ? id.slice(alone.length, id.lastIndexOf(' ')) : undefined;
}

/** The parts of the ranges that lie within `whole`. */
export function within(ranges: readonly Range[], whole: Range): Range[] {
  const parts: Range[] = [];
  for (const one of ranges) {
    const part = intersection(one, whole);
    if (part !== undefined) parts.push(part);
  }
  return parts;
}

/** Whether `parts` equals `within(ranges, ...)`. It creates no list, because every vote calls it. */
export function areWithin(parts: readonly Range[], ranges: readonly Range[], { from, to }: Range): boolean {
  let count = 0;
  for (const range of ranges) {
    const partFrom = range.from > from ? range.from : from;
    const partTo = range.to === undefined || (to !== undefined && to < range.to) ? to : range.to;
    if (partTo !== undefined && partFrom >= partTo) continue;
    const part = parts[count++];
    if (part === undefined || part.from !== partFrom || part.to !== partTo) return false;
  }
  return count === parts.length;
}
