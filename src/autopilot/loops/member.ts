import { compareSpreads, spreadOf } from '../../cell/index.ts';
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
import { cellIn, peerIn, type Sight } from '../sight.ts';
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
export function* moveOptions({ self, cells, peers }: Sight): Iterable<Move> {
  for (const { cell, members } of cells) {
    if (!members.includes(self.id)) continue;
    for (const { id: to } of peers) if (!members.includes(to)) yield { kind: 'move', cell, from: self.id, to };
  }
}

/** A leader gives its lead away first, unless it is the only member. */
const ifFollowed: Rule<Move> = (sight, { cell }) => {
  const { isLedHere, members } = cellIn(sight, cell)!;
  return isLedHere && members.length > 1 ? held('leads') : undefined;
};

export const ifTargetHasRoom: Rule<Move> = (sight, { cell, to }) => {
  const used = diskUsedWith(peerIn(sight, to)?.load, cellIn(sight, cell)!.bytes);
  if (used === undefined) return held('unknownDisk');
  const most = sight.settings.diskMax;
  return used > most ? held('diskFull', { used, most }) : undefined;
};

/** The members must stay in as many zones, on as many hosts and in as many processes. */
export const ifSpreadStays: Rule<Move> = (sight, { cell, from, to }) => {
  const { members } = cellIn(sight, cell)!;
  const placed = (ids: readonly string[]) => spreadOf(ids.flatMap((id) => peerIn(sight, id) ?? []));
  const others = members.filter((id) => id !== from);
  return compareSpreads(placed([...others, to]), placed(members)) < 0 ? held('domains') : undefined;
};

export const ifWithinBudget: Rule<Move> = (sight, { cell }) => {
  const most = sight.settings.copiedBytesPerHourMax;
  const moved = sight.memory.copiedBytes;
  return moved + cellIn(sight, cell)!.bytes > most ? held('budget', { moved, most }) : undefined;
};

/**
 * A peer with at least two copies more than another one gives one to it, unless that one has more load. It may have given
 * copies away for its load, and would do so again.
 */
function hasFewer(sight: Sight, to: string): boolean {
  const { load } = peerIn(sight, to) ?? {};
  if (load === undefined || sight.cells.length < load.copies + 2) return false;
  return loadOf(sight, load) <= loadOf(sight, sight.own) + bandLeast;
}

/** An overloaded peer cannot wait. */
const ifRested: Rule<Move> = (sight, action) =>
  ifCellRested(sight.own.fast > busyShare ? leadRestMs : moveRestMs)(sight, action);

const ifUneven: Rule<Move> = (sight, action) => (hasFewer(sight, action.to) ? undefined : ifTooMuchLoad(sight, action));

/** Copies that are moved for load go one after another, so that the effect of each is known before the next. */
const ifLastMoveShows: Rule<Move> = (sight, { to }) => {
  const leftMs = sight.memory.movedMs + movePauseMs - sight.nowMs;
  return leftMs > 0 && !hasFewer(sight, to) ? held('pauses', { leftMs }) : undefined;
};

/** The leaders of a peer that was away are with others for a while. Handing them back is cheaper than moving copies. While several peers come and go, even unequal numbers of copies wait. */
const ifLoadsAreSettled: Rule<Move> = (sight, { to }) => {
  const back = sight.peers.filter((peer) => peer.awayAgoMs < calmMs && !isBackInCrashLoop(peer));
  const away = back.length + sight.memory.lostPeers;
  const isUnsettled = away * unsettledShare >= sight.peers.length;
  return isUnsettled && (away > 1 || !hasFewer(sight, to)) ? held('unsettled', { away, calmMs }) : undefined;
};

const ifTargetStaysLower: Rule<Move> = (sight, { cell, to }) =>
  hasFewer(sight, to) ? undefined : holdUnlessLower(sight, to, loadOf(sight, cellIn(sight, cell)!.load));

const ifWorthTheCopy: Rule<Move> = (sight, { cell, to }) => {
  const { bytes, load } = cellIn(sight, cell)!;
  const [gain, copied] = [loadOf(sight, load), bytes / copyBytesPerMs];
  const isWorthIt = hasFewer(sight, to) || gain * gainMs >= gainShareMin * copied;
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
  weigh: (sight, { cell, to }) => {
    const { own, mean } = balanceOf(sight);
    const { bytes, load } = cellIn(sight, cell)!;
    const target = peerIn(sight, to)!;
    const copies = sight.cells.length;
    const fewer = copies - target.load!.copies;
    const gain = gainOf(sight, target, loadOf(sight, load)) + fewer - bytes / 2 ** 40;
    return {
      gain,
      evidence: hasFewer(sight, to) ? { copies, targetCopies: target.load!.copies } : { own, mean },
      expected: { copies: copies - 1 },
    };
  },
};
