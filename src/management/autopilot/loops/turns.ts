import type { ActionOf } from '../action.ts';
import { crowdShare } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import type { Snapshot } from '../snapshot.ts';
import { ifNews } from './rules.ts';

type Turns = ActionOf<'turns'>;

function shareOf({ ports }: Snapshot, { user }: Turns): number {
  const all = [...ports.admitted.values()].reduce((sum, one) => sum + one, 0);
  return all === 0 ? 0 : (ports.admitted.get(user) ?? 0) / all;
}

const ifMost: Rule<Turns> = (snapshot, action) => {
  const share = shareOf(snapshot, action);
  return share < crowdShare ? held('fair', { share, from: crowdShare }) : undefined;
};

/** While clients wait for the store, each user gets its turn, however many connections another one has. */
export const turnsLoop: Loop<Turns> = {
  name: 'turns',
  axis: 'protect',
  senses: 'the commands of each user, while others wait',
  goal: 'no user keeps the others waiting',
  does: 'turns',
  shares: [],
  manages: [],
  *options({ ports }) {
    if (ports.admitted.size > 1) for (const user of ports.admitted.keys()) yield { kind: 'turns', user };
  },
  rules: [ifMost, ifNews],
  weigh: (snapshot, action) => {
    const share = shareOf(snapshot, action);
    return { gain: share, evidence: { share, users: snapshot.ports.admitted.size }, expected: {} };
  },
};
