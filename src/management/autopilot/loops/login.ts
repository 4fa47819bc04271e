import type { ActionOf } from '../action.ts';
import { wrongLoginsMin } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import type { Snapshot } from '../snapshot.ts';
import { ifNews } from './rules.ts';

type Delay = ActionOf<'delay'>;

function wrongFrom({ ports }: Snapshot, { host }: Delay): number {
  return ports.wrongLogins.get(host) ?? 0;
}

const ifMany: Rule<Delay> = (snapshot, action) => {
  const wrong = wrongFrom(snapshot, action);
  return wrong < wrongLoginsMin ? held('fewWrong', { wrong, from: wrongLoginsMin }) : undefined;
};

/** Correct passwords are never delayed, so an attacker cannot lock users out. */
export const loginLoop: Loop<Delay> = {
  name: 'login',
  axis: 'protect',
  senses: 'wrong passwords, by the machine that they come from',
  goal: 'nobody guesses a password',
  does: 'delay',
  shares: [],
  manages: [],
  *options({ ports }) {
    for (const host of ports.wrongLogins.keys()) yield { kind: 'delay', host };
  },
  rules: [ifMany, ifNews],
  weigh: (snapshot, action) => {
    const wrong = wrongFrom(snapshot, action);
    return { gain: wrong, evidence: { wrong }, expected: {} };
  },
};
