import { compareSpreads, spreadOf } from '../../../store/cell/index.ts';
import type { ActionOf } from '../action.ts';
import {
  bandLeast,
  busyShare,
  calmMs,
  copyBytesPerMs,
  gainMs,
  gainShareMin,
  leadRestMs,
  movePauseMs,
  moveRestMs,
  unsettledShare,
} from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { diskUsedWith } from '../peerLoads.ts';
import { held } from '../reasons.ts';
import { cellIn, peerIn, type Snapshot } from '../snapshot.ts';
import { balanceOf, gainOf, loadOf } from './balance.ts';
import {
  holdUnlessLower,
  ifCellIsFree,
  ifCellRested,
  ifCoreIsFree,
  ifNotFailed,
  ifPeersAreSteady,
  ifTargetDiskStayedFast,
  ifTargetIsThere,
  ifTooMuchLoad,
  ifUnrestricted,
  isBackInCrashLoop,
} from './rules.ts';

type Move = ActionOf<'move'>;

/** For each cell with a copy here, each peer without one. */
export function* moveOptions({ self, cells, peers }: Snapshot): Iterable<Move> {
  for (const { cell, members } of cells) {
    if (!members.includes(self.id)) continue;
    for (const { id: to } of peers) if (!members.includes(to)) yield { kind: 'move', cell, from: self.id, to };
  }
}

/** A leader gives its lead away first, unless it is the only member. */
const ifFollowed: Rule<Move> = (snapshot, { cell }) => {
  const { isLedHere, members } = cellIn(snapshot, cell)!;
  return isLedHere && members.length > 1 ? held('leads') : undefined;
};

export const ifTargetHasRoom: Rule<Move> = (snapshot, { cell, to }) => {
  const used = diskUsedWith(peerIn(snapshot, to)?.load, cellIn(snapshot, cell)!.bytes);
  if (used === undefined) return held('unknownDisk');
  const most = snapshot.settings.diskMax;
  return used > most ? held('diskFull', { used, most }) : undefined;
};

/** The members must stay in as many zones, on as many hosts and in as many processes. */
export const ifSpreadStays: Rule<Move> = (snapshot, { cell, from, to }) => {
  const { members } = cellIn(snapshot, cell)!;
  const placed = (ids: readonly string[]) => spreadOf(ids.flatMap((id) => peerIn(snapshot, id) ?? []));
  const others = members.filter((id) => id !== from);
  return compareSpreads(placed([...others, to]), placed(members)) < 0 ? held('domains') : undefined;
};

export const ifWithinBudget: Rule<Move> = (snapshot, { cell }) => {
  const most = snapshot.settings.copiedBytesPerHourMax;
  const moved = snapshot.memory.copiedBytes;
  return moved + cellIn(snapshot, cell)!.bytes > most ? held('budget', { moved, most }) : undefined;
};

/**
 * A peer with at least two copies more than another one gives one to it, unless that one has more load. It may have given
 * copies away for its load, and would do so again.
 */
function hasFewer(snapshot: Snapshot, to: string): boolean {
  const { load } = peerIn(snapshot, to) ?? {};
  if (load === undefined || snapshot.cells.length < load.copies + 2) return false;
  return loadOf(snapshot, load) <= loadOf(snapshot, snapshot.own) + bandLeast;
}

/** An overloaded peer cannot wait. */
const ifRested: Rule<Move> = (snapshot, action) =>
  ifCellRested(snapshot.own.fast > busyShare ? leadRestMs : moveRestMs)(snapshot, action);

const ifUneven: Rule<Move> = (snapshot, action) =>
  hasFewer(snapshot, action.to) ? undefined : ifTooMuchLoad(snapshot, action);

/** Copies that are moved for load go one after another, so that the effect of each is known before the next. */
const ifLastMoveShows: Rule<Move> = (snapshot, { to }) => {
  const leftMs = snapshot.memory.movedMs + movePauseMs - snapshot.nowMs;
  return leftMs > 0 && !hasFewer(snapshot, to) ? held('pauses', { leftMs }) : undefined;
};

/** The leaders of a peer that was away are with others for a while. Handing them back is cheaper than moving copies. While several peers come and go, even unequal numbers of copies wait. */
const ifLoadsAreSettled: Rule<Move> = (snapshot, { to }) => {
  const back = snapshot.peers.filter((peer) => peer.awayAgoMs < calmMs && !isBackInCrashLoop(peer));
  const away = back.length + snapshot.memory.lostPeers;
  const isUnsettled = away * unsettledShare >= snapshot.peers.length;
  return isUnsettled && (away > 1 || !hasFewer(snapshot, to)) ? held('unsettled', { away, calmMs }) : undefined;
};

const ifTargetStaysLower: Rule<Move> = (snapshot, { cell, to }) =>
  hasFewer(snapshot, to) ? undefined : holdUnlessLower(snapshot, to, loadOf(snapshot, cellIn(snapshot, cell)!.load));

const ifWorthTheCopy: Rule<Move> = (snapshot, { cell, to }) => {
  const { bytes, load } = cellIn(snapshot, cell)!;
  const gain = loadOf(snapshot, load);
  const copied = bytes / copyBytesPerMs;
  const isWorthIt = hasFewer(snapshot, to) || gain * gainMs >= gainShareMin * copied;
  return isWorthIt ? undefined : held('costly', { copied, gain });
};

/** Moves copies: newcomers get their share, and peers with much load get rid of some. */
export const memberLoop: Loop<Move> = {
  name: 'member',
  axis: 'configure',
  senses: 'the loads, disks and copies of all peers',
  goal: 'all peers have about as many copies and as much load',
  does: 'move',
  shares: ['disk'],
  manages: [],
  options: moveOptions,
  rules: [
    ifPeersAreSteady,
    ifFollowed,
    ifTargetIsThere,
    ifUneven,
    ifCellIsFree,
    ifRested,
    ifTargetDiskStayedFast,
    ifTargetHasRoom,
    ifSpreadStays,
    ifCoreIsFree,
    ifTargetStaysLower,
    ifWorthTheCopy,
    ifWithinBudget,
    ifNotFailed,
    ifUnrestricted('movedAway'),
    ifLastMoveShows,
    ifLoadsAreSettled,
  ],
  weigh: (snapshot, { cell, to }) => {
    const { own, mean } = balanceOf(snapshot);
    const { bytes, load } = cellIn(snapshot, cell)!;
    const target = peerIn(snapshot, to)!;
    const copies = snapshot.cells.length;
    const fewer = copies - target.load!.copies;
    const gain = gainOf(snapshot, target, loadOf(snapshot, load)) + fewer - bytes / 2 ** 40;
    return {
      gain,
      evidence: hasFewer(snapshot, to) ? { copies, targetCopies: target.load!.copies } : { own, mean },
      expected: { copies: copies - 1 },
    };
  },
};
