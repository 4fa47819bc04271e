import { processOf } from '../../../foundation/membership/index.ts';
import { usualReplicas } from '../../../store/cell/index.ts';
import type { ActionOf } from '../action.ts';
import { fullForMs } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { diskUsedWith } from '../peerLoads.ts';
import { type Figures, held } from '../reasons.ts';
import type { PeerSnapshot, Snapshot } from '../snapshot.ts';

type Copies = ActionOf<'copies'>;

/** From this many processes on cells have five copies, and two may fail at once. Peers of one process fail together. */
const manyPeers = 5;

/** A number of copies, and the figures that decided for it. */
interface Target {
  readonly replicas: number;
  readonly evidence: Figures;
}

/** The number of copies that cells should have now. A missing measurement changes nothing (AUTO-4). */
function targetOf(snapshot: Snapshot): Target {
  const { copies, diskMax } = snapshot.settings;
  if (copies !== 'auto') return { replicas: copies, evidence: { policy: copies } };

  const present = snapshot.manager?.replicas ?? usualReplicas;
  if (present >= manyPeers) return shortageOf(snapshot) ?? { replicas: manyPeers, evidence: { auto: manyPeers } };

  const alive = snapshot.peers.filter(({ isAlive }) => isAlive);
  const grown = snapshot.cells.reduce((sum, { bytes }) => sum + bytes, 0) * (manyPeers / present - 1);
  const haveRoom = alive.every(({ load }) => (diskUsedWith(load, grown) ?? diskMax) < diskMax);
  return processesOf(alive) >= manyPeers && haveRoom
    ? { replicas: manyPeers, evidence: { peers: alive.length } }
    : { replicas: usualReplicas, evidence: { auto: usualReplicas } };
}

/**
 * Fewer copies, if disks have been full for minutes and too few other peers can take over. Dead members alone do not
 * lower the number, so that their successors get copies at once.
 */
function shortageOf({ peers, settings }: Snapshot): Target | undefined {
  const full = peers.filter((peer) => peer.fullForMs >= fullForMs);
  const withRoom = processesOf(peers.filter((peer) => !full.includes(peer)));
  if (full.length === 0 || withRoom >= manyPeers) return undefined;
  const used = Math.max(...full.map(({ load }) => load!.diskUsed));
  return { replicas: usualReplicas, evidence: { used, most: settings.diskMax, withRoom } };
}

function processesOf(peers: readonly PeerSnapshot[]): number {
  return new Set(peers.map(({ id }) => processOf(id))).size;
}

const ifOther: Rule<Copies> = ({ manager }, { replicas }) =>
  manager?.replicas === replicas ? held('enough', { copies: replicas }) : undefined;

export const copiesLoop: Loop<Copies> = {
  name: 'copies',
  axis: 'heal',
  senses: 'the number of peers, and how full their disks are',
  goal: 'cells survive two failures as soon as there are five peers with room',
  does: 'copies',
  shares: [],
  manages: ['repair'],
  options: (snapshot) =>
    snapshot.manager === undefined ? [] : [{ kind: 'copies', replicas: targetOf(snapshot).replicas }],
  rules: [ifOther],
  weigh: (snapshot, { replicas }) => {
    const evidence = { ...targetOf(snapshot).evidence, copies: snapshot.manager!.replicas };
    return { gain: 1, evidence, expected: { copies: replicas } };
  },
};
