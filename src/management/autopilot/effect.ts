import { relevant } from './loadHistory.ts';
import type { Loop, Proposal } from './loop.ts';
import { slownessOf } from './loops/rules.ts';
import type { Figures } from './reasons.ts';
import { peerIn, type Snapshot } from './snapshot.ts';

/** The result of an action, measured by the goal for which it was taken. */
export interface Effect {
  readonly state: 'helped' | 'noEffect' | 'hurt';
  readonly after: Figures;
  /** The action was to lower the load, did not, and is not to be repeated. */
  readonly isUseless: boolean;
}

/** Evaluates an action some time after it. Undefined if doing it was its whole goal, or a measurement is missing. */
export function effectOf(
  { name }: Pick<Loop, 'name'>,
  proposal: Omit<Proposal, 'gain'>,
  snapshot: Snapshot,
): Effect | undefined {
  const { action, evidence, expected } = proposal;
  if (name === 'slowPeer' && action.kind === 'lead') {
    const successor = peerIn(snapshot, action.to);
    if (successor?.load === undefined) return undefined;
    const { isSlow, sync } = slownessOf(snapshot.peers)(successor);
    return { state: isSlow ? 'noEffect' : 'helped', after: { sync }, isUseless: false };
  }

  const before = evidence['own'];
  const wanted = expected['own'];
  if (before === undefined || wanted === undefined) return undefined;

  const own = relevant(snapshot.own);
  const change = before - own;
  const state = change >= (before - wanted) / 2 ? 'helped' : change < (wanted - before) / 2 ? 'hurt' : 'noEffect';
  return { state, after: { own: Number(own.toPrecision(3)) }, isUseless: state !== 'helped' };
}
