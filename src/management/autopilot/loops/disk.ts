import type { ActionOf } from '../action.ts';
import { diskFullShare } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { cellIn, peerIn } from '../snapshot.ts';
import { ifSpreadStays, ifTargetHasRoom, moveOptions } from './member.ts';
import { ifCellIsFree, ifNotFailed, ifTargetIsThere } from './rules.ts';

type Move = ActionOf<'move'>;

const ifDiskIsFull: Rule<Move> = ({ self, memory }) => {
  const used = self.load?.diskUsed ?? 0;
  return memory.isRelieving ? undefined : held('diskHasRoom', { used, from: diskFullShare });
};

/** Moves copies from a disk that is nearly full. A peer whose disk is full accepts no writes. */
export const diskLoop: Loop<Move> = {
  name: 'disk',
  axis: 'protect',
  senses: 'how full the disks of all peers are',
  goal: 'no disk is full',
  does: 'move',
  shares: ['member'],
  manages: [],
  options: moveOptions,
  rules: [ifDiskIsFull, ifCellIsFree, ifTargetIsThere, ifTargetHasRoom, ifSpreadStays, ifNotFailed],
  weigh: (snapshot, { cell, to }) => {
    const used = snapshot.self.load?.diskUsed ?? 0;
    const free = peerIn(snapshot, to)!.load!.diskFreeBytes;
    return { gain: free + cellIn(snapshot, cell)!.bytes, evidence: { used }, expected: {} };
  },
};
