import type { PeerId } from '../../../foundation/membership/index.ts';
import type { ActionOf } from '../action.ts';
import { peersPerQuarantine } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { activeIn, isPeriodOver, isQuarantined } from '../quarantine/quarantines.ts';
import { held } from '../reasons.ts';
import type { Snapshot } from '../snapshot.ts';

type Change = ActionOf<'quarantine' | 'readmit'>;

/** QUAR-1: returns how many peers may be in quarantine if this one is. They stay fewer than the healthy ones. */
function peersMaxWith(peer: PeerId, { peers, quarantine }: Snapshot): number {
  const healthy = peers.filter(({ id, isAlive }) => isAlive && id !== peer && !isQuarantined(quarantine?.all, id));
  const share = Math.max(1, Math.floor(peers.length / peersPerQuarantine));
  return Math.min(share, healthy.length - 1);
}

export function canSpare(peer: PeerId, snapshot: Snapshot): boolean {
  return activeIn(snapshot.quarantine?.all).length < peersMaxWith(peer, snapshot);
}

const ifPeerCanBeSpared: Rule<Change> = (snapshot, { kind, peer }) =>
  kind === 'readmit' || canSpare(peer, snapshot) ? undefined : held('needed');

export const ifTargetIsNotQuarantined: Rule = ({ quarantine }, action) =>
  'to' in action && isQuarantined(quarantine?.all, action.to) ? held('quarantined') : undefined;

/** Begins and ends quarantines. The placement of each kind of role follows them. */
export const quarantineLoop: Loop<Change> = {
  name: 'quarantine',
  axis: 'protect',
  senses: 'the failing instances, damaged data and absences of each peer',
  goal: 'no harmful peer has leaderships, primaries or instances',
  does: 'quarantine',
  shares: [],
  manages: [],
  *options(snapshot) {
    const { manager, quarantine, wallMs } = snapshot;
    if (manager === undefined || quarantine === undefined) return;

    const { all, members, harmful } = quarantine;
    for (const active of activeIn(all)) {
      const { peer } = active;
      if (!members.has(peer)) yield { kind: 'readmit', peer, cause: 'it has left or was replaced' };
      else if (isPeriodOver(active, wallMs) && !harmful.has(peer))
        yield { kind: 'readmit', peer, cause: 'its period is over' };
    }

    for (const [peer, cause] of harmful)
      if (!isQuarantined(all, peer)) yield { kind: 'quarantine', peer, cause, peersMax: peersMaxWith(peer, snapshot) };
  },
  rules: [ifPeerCanBeSpared],
  weigh: () => ({ gain: 1, evidence: {}, expected: {} }),
};
