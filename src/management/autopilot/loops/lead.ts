import type { ActionOf } from '../action.ts';
import { excessShareMin, leadRestMs } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { cellIn, peerIn, type Snapshot } from '../snapshot.ts';
import { balanceOf, gainOf, loadOf } from './balance.ts';
import { ifTargetIsNotQuarantined } from './quarantine.ts';
import {
  holdUnlessLower,
  ifCellIsFree,
  ifCellRested,
  ifCoreIsFree,
  ifNoReturn,
  ifNotFailed,
  ifPeersAreSteady,
  ifTargetDiskStayedFast,
  ifTargetIsThere,
  ifTooMuchLoad,
  ifUnrestricted,
} from './rules.ts';

type Lead = ActionOf<'lead'>;

/** Returns the load that this peer sheds when another one leads the cell. It still follows. */
export function shareOfLead(snapshot: Snapshot, cell: string): number {
  const { load } = cellIn(snapshot, cell)!;
  return load.leadShare * loadOf(snapshot, load);
}

/** For each cell that this peer leads, each other member. */
export function* leadOptions({ self, cells }: Snapshot): Iterable<Lead> {
  for (const { cell, members, isLedHere } of cells) {
    if (isLedHere) for (const to of members) if (to !== self.id) yield { kind: 'lead', cell, from: self.id, to };
  }
}

export const ifTargetIsCurrent: Rule<Lead> = (snapshot, { cell, to }) =>
  cellIn(snapshot, cell)!.current.includes(to) ? undefined : held('lags');

const ifTargetStaysLower: Rule<Lead> = (snapshot, { cell, to }) =>
  holdUnlessLower(snapshot, to, shareOfLead(snapshot, cell));

const ifWorthIt: Rule<Lead> = (snapshot, { cell }) => {
  const { own, mean } = balanceOf(snapshot);
  const gain = shareOfLead(snapshot, cell);
  const needed = excessShareMin * (own - mean);
  return gain < needed ? held('littleGain', { gain, needed }) : undefined;
};

/** Transfers leaderships, which copies no data. */
export const leadLoop: Loop<Lead> = {
  name: 'lead',
  axis: 'tune',
  senses: 'the load of all peers, and of the cells that this peer leads',
  goal: 'all peers use about the same share of a core',
  does: 'lead',
  shares: ['slowPeer'],
  manages: [],
  options: leadOptions,
  rules: [
    ifPeersAreSteady,
    ifTooMuchLoad,
    ifCellIsFree,
    ifCellRested(leadRestMs),
    ifTargetIsThere,
    ifTargetIsCurrent,
    ifTargetIsNotQuarantined,
    ifTargetDiskStayedFast,
    ifCoreIsFree,
    ifTargetStaysLower,
    ifWorthIt,
    ifNotFailed,
    ifUnrestricted('unhelpful'),
    ifNoReturn,
  ],
  weigh: (snapshot, { cell, to }) => {
    const { own, mean } = balanceOf(snapshot);
    const share = shareOfLead(snapshot, cell);
    const target = peerIn(snapshot, to)!;
    return { gain: gainOf(snapshot, target, share), evidence: { own, mean }, expected: { own: own - share } };
  },
};
