import type { ActionOf } from '../action.ts';
import { slowPeersShare } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { peerIn } from '../snapshot.ts';
import { ifTargetIsCurrent, leadOptions } from './lead.ts';
import { ifTargetIsNotQuarantined } from './quarantine.ts';
import { ifCellIsFree, ifNotFailed, ifTargetDiskIsFast, ifTargetIsThere, slownessOf } from './rules.ts';

type Lead = ActionOf<'lead'>;

/** A few slow disks are defects. Many are the normal speed of this system. */
const ifDiskIsSlow: Rule<Lead> = (snapshot) => {
  const slowness = slownessOf(snapshot.peers);
  const { isSlow, sync, median } = slowness(snapshot.self);
  if (!isSlow) return held('healthyDisk', { sync, median });
  const slow = snapshot.peers.filter((peer) => slowness(peer).isSlow).length;
  const most = Math.max(1, Math.floor(snapshot.peers.length / slowPeersShare));
  return slow <= most ? undefined : held('manySlow', { slow, most });
};

/** Every write of a cell waits for the disk of its leader, so a peer with a slow disk leads none. */
export const slowPeerLoop: Loop<Lead> = {
  name: 'slowPeer',
  axis: 'heal',
  senses: 'how long the disks of all peers take for a sync',
  goal: 'no peer with a much slower disk leads a cell',
  does: 'lead',
  shares: ['lead'],
  manages: [],
  options: leadOptions,
  rules: [
    ifDiskIsSlow,
    ifCellIsFree,
    ifTargetIsThere,
    ifTargetIsCurrent,
    ifTargetIsNotQuarantined,
    ifTargetDiskIsFast,
    ifNotFailed,
  ],
  weigh: (snapshot, { to }) => {
    const { sync, median } = slownessOf(snapshot.peers)(snapshot.self);
    return { gain: -peerIn(snapshot, to)!.load!.slow, evidence: { sync, median }, expected: { sync: median } };
  },
};
