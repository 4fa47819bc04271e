import type { PeerId, View } from '../../../foundation/membership/index.ts';
import { type CellConfig, isMember } from '../cellConfig.ts';

/** A leader changes the members of its cell, because peers joined, died, leave or are better placed. */
export interface MembersChange {
  readonly cell: string;
  readonly epoch: number;
  readonly added: readonly PeerId[];
  readonly removed: readonly PeerId[];
  /** The removed members that are dead for good. */
  readonly lost: readonly PeerId[];
  /** The removed members that leave the system. */
  readonly leaving: readonly PeerId[];
  /** The number of members that the cell should have. */
  readonly replicas: number;
}

/** `lost`: the peers that are dead for good. */
export function membersChange(
  before: CellConfig,
  next: CellConfig,
  { peers }: View,
  lost: ReadonlySet<PeerId>,
  replicas: number,
): MembersChange {
  const removed = membersWithout(before, next);
  const { cell, epoch } = next;
  const about = { cell, epoch, added: membersWithout(next, before), removed };
  const isLeaving = (id: PeerId): boolean =>
    peers.some((peer) => peer.id === id && (peer.status === 'leaving' || peer.status === 'left'));
  const causes = { lost: removed.filter((id) => lost.has(id)), leaving: removed.filter(isLeaving) };
  return { ...about, ...causes, replicas };
}

/** The members of one configuration that the other does not have. */
function membersWithout(one: CellConfig, other: CellConfig): PeerId[] {
  return one.members.flatMap(({ id }) => (isMember(other, id) ? [] : [id]));
}
