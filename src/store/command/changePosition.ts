import { type Infer, record, varint } from '../../foundation/base/index.ts';

/**
 * A position in the change feed of a cell: before the change number `offset` of the log entry `index`.
 *
 * After a merge, `index` is higher than every index that either cell has used before. Positions therefore stay valid
 * across epochs, splits and merges. They mean the same on every replica, in cells that were split off since, and in the
 * cell after a merge.
 */
export const historyPlace = record({ index: varint, offset: varint });
export type ChangePosition = Infer<typeof historyPlace>;

export function isBefore(a: ChangePosition, b: ChangePosition): boolean {
  return a.index < b.index || (a.index === b.index && a.offset < b.offset);
}
