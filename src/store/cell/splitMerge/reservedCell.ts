import { type Key, levelFor, reservedFrom } from '../../../foundation/base/index.ts';
import type { CellConfig } from '../cellConfig.ts';

/** Whether a cell holds the system's own records. It is neither split nor merged. */
export function isReservedCell({ from }: Pick<CellConfig, 'from'>): boolean {
  return from >= reservedFrom;
}

/** Returns the reserved cell among the replicas of a peer, if that peer leads it. */
export function ledRecordCell<Replica extends { readonly from: Key; readonly role: string }>(
  replicas: readonly Replica[],
): Replica | undefined {
  return replicas.find((replica) => isReservedCell(replica) && replica.role === 'leader');
}

/** Whether a cell still holds the reserved keys beside keys of users: then it must be split. */
export function mustGiveUpReserved({ from, to }: Pick<CellConfig, 'from' | 'to'>, level: number): boolean {
  return level >= levelFor.reservedCell && to === undefined && from < reservedFrom;
}
