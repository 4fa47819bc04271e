import { allCells, type CellReport, type StatusReport, unavailableCells } from '../../../management/httpApi/index.ts';
import { lastingFailure, sumOf } from '../intervals.ts';
import { ceilingShareMax, failedShareMax, minuteMs, secondMs, slowCommandMs, slowShareMax } from '../limits.ts';
import { type Row, row } from '../row.ts';
import { counted, listed, percent } from '../words.ts';
import { isExpected } from './peers.ts';

export const cellRows: readonly Row[] = [
  row({
    id: 'majority',
    severity: 'critical',
    alert: { name: 'MajorityLost', afterMs: 10 * secondMs },
    isAwaited: true,
    when: 'a cell has no majority, so its keys can be neither read nor written',
    nextStep: 'Start the missing peers. `selfman status` says how to continue if they are lost for good.',
    source: 'status',
    *find(status) {
      const lost = unavailableCells(status);
      if (lost.length === 0) return;

      const alive = new Set(status.peers.filter((peer) => peer.status === 'alive').map(({ name }) => name));
      const away = lost.flatMap(({ members }) => members).filter((name) => !alive.has(name));
      const cells = lost.length === 1 ? 'A cell has lost its' : `${lost.length} cells have lost their`;
      const reason = away.length > 0 ? ` Peer ${status.self.name} cannot reach ${listed(away)}.` : '';
      yield { cause: `${cells} majority.${reason}` };
    },
  }),
  row({
    id: 'leader',
    severity: 'critical',
    alert: { name: 'NoLeader', afterMs: 20 * secondMs },
    isAwaited: true,
    when: 'a cell has a majority, but no leader',
    nextStep: 'If it lasts, check the disks and the links of its members.',
    source: 'status',
    *find(status) {
      const cells = cellsWithoutLeader(status);
      if (cells.length > 0) yield { cause: `Cell ${cells[0]!.cell} has no leader.${othersLike(cells)}` };
    },
  }),
  row({
    id: 'cell-copies',
    severity: 'warning',
    alert: { name: 'CellCopiesMissing', afterMs: 5 * minuteMs },
    isAwaited: true,
    when: 'a member of a cell is away or cannot vote, or the cell still waits for members',
    nextStep: 'Start the missing peers, or add a peer. Copies are made by themselves.',
    source: 'status',
    *find(status) {
      const cells = cellsLackingCopies(status);
      if (cells.length > 0) yield { cause: `Cell ${cells[0]!.cell} ${lackOf(cells[0]!)}.${othersLike(cells)}` };
    },
  }),
  row({
    id: 'too-few-peers',
    severity: 'warning',
    alert: { name: 'TooFewPeers', afterMs: 5 * minuteMs },
    when: 'no peer can take the place of an expelled member of a cell',
    nextStep: 'Add a peer with `selfman invite`.',
    source: 'status',
    *find(status) {
      const cells = allCells(status).filter((cell) => needsNewPeer(cell, status));
      if (cells.length > 0)
        yield { cause: `Cell ${cells[0]!.cell} has no substitute for an expelled member.${othersLike(cells)}` };
    },
  }),
  row({
    id: 'cell-change',
    severity: 'info',
    isAwaited: true,
    when: 'a cell with all its copies is being moved, merged or compared',
    nextStep: 'Wait for it.',
    source: 'status',
    *find(status) {
      const cell = allCells(status).find(
        (one) => one.repairs.length > 0 && lackOf(one) === undefined && !needsNewPeer(one, status),
      );
      if (cell !== undefined) yield { cause: `Cell ${cell.cell} changes: ${cell.repairs.join('; ')}` };
    },
  }),
  row({
    id: 'cell-placement',
    severity: 'warning',
    alert: { name: 'CellPlacement', afterMs: 30 * minuteMs },
    when: 'members of a cell share a zone, a host or a process without need, or there are too few peers for its setting',
    nextStep: 'If it lasts, check the disk and the log of the newest peer.',
    source: 'status',
    *find(status) {
      const cells = status.cells.filter(({ warnings }) => warnings.length > 0);
      if (cells.length > 0)
        yield { cause: `Cell ${cells[0]!.cell}: ${cells[0]!.warnings.join('. ')}.${othersLike(cells)}` };
    },
  }),
  row({
    id: 'cell-size/PEER',
    severity: 'warning',
    alert: { name: 'CellTooLarge', afterMs: 5 * minuteMs },
    when: `a cell has ${percent(ceilingShareMax)} of the size at which it is split even between [keys that scripts use together](../program/redis.md#scripts)`,
    nextStep: 'If it holds a job queue, work off or remove jobs. Otherwise raise `guardrails.split-size`.',
    source: 'machine',
    *find({ peer, largestCell }) {
      if (largestCell === undefined || largestCell.ceilingShare < ceilingShareMax) return;

      const { cell, ceilingShare } = largestCell;
      yield {
        name: peer,
        cause: `Cell ${cell} has ${percent(ceilingShare)} of the size at which it is split in any case`,
      };
    },
  }),
  row({
    id: 'commands/PEER',
    severity: 'warning',
    alert: { name: 'CommandsFailing', afterMs: 5 * secondMs },
    when: `more than ${percent(failedShareMax)} of the Redis commands at a peer keep timing out or getting BUSY`,
    nextStep: 'Look for a slow or missing peer. Otherwise add cores or peers.',
    source: 'machine',
    *find({ peer, intervals }) {
      const counts = lastingFailure(
        intervals,
        ({ commands }) => commands,
        ({ ended, failed }) => failed > failedShareMax * ended,
      );
      if (counts === undefined) return;

      const share = `${sumOf(counts, 'failed')} of the last ${sumOf(counts, 'ended')}`;
      yield { name: peer, cause: `At peer ${peer}, ${share} commands timed out or were refused as too many` };
    },
  }),
  row({
    id: 'commands-slow/PEER',
    severity: 'warning',
    alert: { name: 'CommandsSlow', afterMs: 10 * minuteMs },
    when: `more than ${percent(slowShareMax)} of the Redis commands at a peer keep taking ${slowCommandMs} ms`,
    nextStep: 'Compare the disks and the load of the peers in the console.',
    source: 'machine',
    *find({ peer, intervals }) {
      const counts = lastingFailure(
        intervals,
        ({ commands }) => commands,
        ({ ended, slow }) => slow > slowShareMax * ended,
      );
      if (counts === undefined) return;

      const share = `${sumOf(counts, 'slow')} of the last ${sumOf(counts, 'ended')}`;
      yield { name: peer, cause: `At peer ${peer}, ${share} commands took more than ${slowCommandMs} ms` };
    },
  }),
  row({
    id: 'lost-writes/PEER',
    severity: 'critical',
    alert: { name: 'EventualWritesLost', afterMs: 0 },
    when: 'a peer has lost acknowledged eventual writes in the last ten minutes',
    nextStep: 'The log of the peer has the reason.',
    source: 'machine',
    *find({ peer, intervals }) {
      const lost = sumOf(intervals, 'lostWrites');
      if (lost > 0)
        yield { name: peer, cause: `Peer ${peer} has lost ${counted(lost, 'acknowledged eventual write')}` };
    },
  }),
  row({
    id: 'copies-differ',
    severity: 'warning',
    alert: { name: 'CopiesDiffer', afterMs: 0 },
    when: '[scrubbing](recovery.md#compare-copies) has found different copies in the last hour',
    nextStep:
      'The logs name the peer: check its disk and its memory. If no majority of the copies agrees, restore a backup.',
    source: 'machine',
    *find({ differingCells }) {
      if (differingCells.length > 0) yield { cause: `The copies of cell ${listed(differingCells)} had different rows` };
    },
  }),
];

export function cellsWithoutLeader(status: StatusReport): readonly CellReport[] {
  return allCells(status).filter((cell) => cell.leader === '' && cell.survivesFailuresNow >= 0);
}

export function cellsLackingCopies(status: StatusReport): readonly CellReport[] {
  return allCells(status).filter((cell) => lackOf(cell) !== undefined && !needsNewPeer(cell, status));
}

/** Returns what a cell lacks, worded to follow its name. */
function lackOf({ members, learners, replicas, survivesFailuresNow, repairs }: CellReport): string | undefined {
  // The number of members is odd, so a single learner stays one until another peer joins.
  if (members.length < replicas && learners.length >= 2)
    return `has ${members.length} of ${replicas} members, and waits for the copies on ${listed(learners)}`;

  const most = Math.floor((members.length - 1) / 2);
  if (survivesFailuresNow >= most) return undefined;
  if (repairs.length > 0) return `does not have all its copies: ${repairs.join('; ')}`;
  return `survives ${counted(most, 'failure')} when complete, but only ${Math.max(0, survivesFailuresNow)} now`;
}

/** Whether only expelled members are missing, and all other peers are members already. */
function needsNewPeer({ members, repairs }: CellReport, { peers }: StatusReport): boolean {
  if (repairs.length === 0) return false;

  const holders = peers.filter((peer) => isExpected(peer) && !peer.isWithoutData);
  const areAllMembers = holders.every(({ name, status }) => status === 'alive' && members.includes(name));
  return areAllMembers && peers.some(({ name, isExpelled }) => isExpelled && members.includes(name));
}

function othersLike(cells: readonly CellReport[]): string {
  return cells.length === 1 ? '' : ` The same holds for ${counted(cells.length - 1, 'other cell')}.`;
}
