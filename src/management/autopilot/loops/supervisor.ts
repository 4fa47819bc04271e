import { backoffFactor } from '../../../foundation/control/index.ts';
import type { ActionOf } from '../action.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import type { Snapshot } from '../snapshot.ts';

type Damp = ActionOf<'damp'>;

/** The band doubles with each return, up to four times its normal width, and is normal again after a quiet hour. */
function* dampOptions({ manager }: Snapshot): Iterable<Damp> {
  if (manager === undefined) return;
  for (const [peer, returns] of manager.returns) {
    yield { kind: 'damp', peer, band: backoffFactor(returns) };
  }
  for (const peer of manager.bands.keys()) if (!manager.returns.has(peer)) yield { kind: 'damp', peer, band: 1 };
}

const ifOther: Rule<Damp> = ({ manager }, { peer, band }) =>
  (manager!.bands.get(peer) ?? 1) === band ? held('damped', { band }) : undefined;

/** Watches the other loops: leaders that come back to a peer soon after it gave them away were moved in vain. */
export const supervisorLoop: Loop<Damp> = {
  name: 'supervisor',
  axis: 'configure',
  senses: 'the decisions of all loops in the last hour',
  goal: 'no loop undoes what it has just done',
  does: 'damp',
  shares: [],
  manages: ['lead', 'member'],
  options: dampOptions,
  rules: [ifOther],
  weigh: ({ manager }, { peer, band }) => {
    return { gain: band, evidence: { returns: manager!.returns.get(peer) ?? 0 }, expected: { band } };
  },
};
