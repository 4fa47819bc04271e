import { intersection, userEnd } from '../../../foundation/base/index.ts';
import { nameOfPeer, type PeerId } from '../../../foundation/membership/index.ts';
import type { CellReport, CopyReport, StatusReport } from '../../../management/httpApi/index.ts';
import {
  type CellHint,
  isReservedCell,
  replicasFor,
  tolerableFailures,
  usualReplicas,
} from '../../../store/cell/index.ts';
import type { PeerState } from '../../index.ts';
import { textOfKey } from '../core/keyText.ts';
import { databaseRangeText } from './databaseRange.ts';
import { PeerLookup } from './peerLookup.ts';

type Replica = PeerState['replicas'][number];

/** Reports of all cells that this peer knows, sorted by range, and that of the system's own records. */
export function cellReports(
  state: PeerState,
  isExpelled?: (name: string) => boolean,
): Pick<StatusReport, 'cells' | 'reservedCell'> {
  const around = new PeerLookup(state.view && state.withoutData.leaveOut(state.view), isExpelled);
  const replicas = new Map(state.replicas.map((replica) => [replica.cell, replica]));
  const hints = [...state.cells, ...untold(state)].sort((a, b) => (a.from < b.from ? -1 : 1));
  const reportOf = (hint: CellHint): CellReport => {
    const replica = replicas.get(hint.cell);
    const target = state.replicaTarget ?? Math.max(usualReplicas, hint.members.length);
    return cellReport(hint, replica, leaderOf(hint, replica, state.view?.self), around, target);
  };

  const reserved = hints.find(isReservedCell);
  const cells = hints.filter((hint) => !isReservedCell(hint)).map(reportOf);
  return { cells, reservedCell: reserved && reportOf(reserved) };
}

/** Cells that this peer has a replica of, but has not heard of since it started, because they have had no leader. */
function untold({ cells, replicas }: PeerState): CellHint[] {
  const hints = new Map(cells.map((hint) => [hint.cell, hint]));
  const isAcknowledged = (replica: Replica): boolean => {
    const own = hints.get(replica.cell);
    // Checked first, because it nearly always matches and there may be thousands of cells.
    if (own !== undefined && intersection(own, replica) !== undefined) return true;
    return cells.some((hint) => intersection(hint, replica) !== undefined);
  };
  const news = replicas.filter((replica) => !isAcknowledged(replica));
  return news.map((replica) => ({ ...replica, leader: '', leaderAddress: '', isFull: false }));
}

/** The leader according to the local replica, else according to the hint. Empty if there is none. */
function leaderOf(hint: CellHint, replica: Replica | undefined, self: PeerId | undefined): PeerId {
  // A candidate has voted for itself, and no leader is elected yet.
  if (hint.leader === '' || replica?.role === 'candidate') return '';
  // A learner does not vote, so its replica knows no leader.
  const leader = replica?.leader || hint.leader;
  return leader === self && replica?.role !== 'leader' ? '' : leader;
}

function cellReport(
  hint: CellHint,
  replica: Replica | undefined,
  leader: PeerId,
  around: PeerLookup,
  target: number,
): CellReport {
  const { from } = replica ?? hint;
  const to = userEnd((replica ?? hint).to);
  const members = replica?.members ?? hint.members;
  const { learners } = replica?.role === 'leader' ? replica : hint;
  const alive = members.map(({ id }) => id).filter((id) => around.isAlive(id));
  const missing = members.filter(({ id }) => !around.isAlive(id)).map(({ id }) => around.absenceText(id));
  const isFull = hint.isFull && leader !== '';

  // A leader without a majority cannot do anything, but still considers itself the leader. This uses the failure
  // detector, so that a single late heartbeat does not count.
  const canLead = tolerableFailures({ members }, alive) >= 0;
  return {
    cell: hint.cell,
    epoch: replica?.epoch ?? hint.epoch,
    databaseRange: databaseRangeText(from, to),
    from: isReservedCell({ from }) ? '' : textOfKey(from),
    to: to === undefined ? undefined : textOfKey(to),
    replicas: replicasFor(hint.degrees, target),
    members: members.map(({ id }) => nameOfPeer(id)),
    learners: learners.map(({ id }) => nameOfPeer(id)),
    leader: canLead && around.isAlive(leader) ? nameOfPeer(leader) : '',
    isFull,
    // A peer that is alive may have a damaged replica. Only the members of the cell know that, by their voters.
    survivesFailuresNow: tolerableFailures({ members }, replica?.voters ?? alive),
    keys: replica?.keys,
    bytes: replica?.bytes,
    copy: replica === undefined ? undefined : copyReport(replica),
    repairs: [
      ...missing,
      ...(isFull ? [`the disk of ${nameOfPeer(leader)} is full: no writes until there is space`] : []),
      ...(replica?.role === 'installing' ? ['copying to this peer'] : []),
      ...(replica === undefined || replica.repairs === '' ? [] : [replica.repairs]),
    ],
    warnings: [...around.crowding(members), ...shortage(hint, around)],
  };
}

function copyReport(replica: Replica): CopyReport {
  const { role, chosen, applied, timeMs, transactions, counters } = replica;
  const timeAheadMs = Math.max(0, timeMs - Date.now());
  return { role, entriesBehind: Math.max(0, chosen - applied), timeAheadMs, ...transactions, ...counters };
}

/** A warning if the replication factor of a prefix is higher than the number of peers. */
function shortage({ degrees }: CellHint, { alive }: PeerLookup): string[] {
  const configured = degrees.at(-1);
  return configured === undefined || alive >= configured.replicas
    ? []
    : [
        `${configured.replicas} replicas are configured, but only ${alive} peers are alive. Add peers, or lower the number with selfman replicas`,
      ];
}
