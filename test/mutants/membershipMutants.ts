import type { Mutation } from './workshop.ts';

/** A way in which membership could be wrong, and the story of `membershipHunt.mjs` that notices it. */
export interface MembershipMutant extends Mutation {
  /** The defect that it introduces. */
  readonly about: string;
  readonly story: string;
}

export const membershipMutants: readonly MembershipMutant[] = [
  {
    name: 'the low mark as high as the other',
    about: 'A cut is decided while others are in doubt, so that one blackout is several cuts (MEM-9).',
    file: 'foundation/membership/viewChange/cutDetector.ts',
    find: 'return Math.max(1, Math.ceil(observers / doubtShare));',
    replace: 'return observers < doubtShare ? 1 : goneMark(observers) + 1;',
    story: 'blackout',
  },
  {
    name: 'observers that are gone are waited for',
    about: 'The silence of observers that crashed as well counts for their subjects (no implicit alerts).',
    file: 'foundation/membership/viewChange/cutDetector.ts',
    find: 'const isImplied = mayImply && observer !== self && mute.has(observer);',
    replace: 'const isImplied = mayImply && observer === self && mute.has(observer);',
    story: 'neighbours',
  },
  {
    name: 'a suspicion that is never withdrawn',
    about: 'A peer that answers again is silent for ever to who suspected it once (MEM-6).',
    file: 'foundation/membership/failureDetection/observedPeer.ts',
    find: `    this.#silentSinceMs = undefined;
    this.#isGone = false;`,
    replace: '    this.#deviationMs = Math.abs(this.#deviationMs);',
    story: 'stall',
  },
  {
    name: 'a report counted twice',
    about: 'The same report adds up with itself (MEM-7), so that what was withdrawn comes back.',
    file: 'foundation/membership/failureDetection/reports.ts',
    find: `      if (count <= (changes.get(observer) ?? 0)) continue;
      changes.set(observer, count);`,
    replace: `      if (count === 0) continue;
      changes.set(observer, count + (changes.get(observer) ?? 0));`,
    story: 'stall',
  },
  {
    name: 'votes counted in another view',
    about: 'A vote counts whatever electorate it was given in (MEM-5).',
    file: 'foundation/membership/viewChange/fastPaxos.ts',
    find: 'return a.high === b.high && a.low === b.low;',
    replace: 'return a.high === b.high || a.high !== b.high;',
    story: 'second blackout',
  },
  {
    name: 'the deaf are heard',
    about: 'The word of peers that are to go counts, and who hears nobody takes others along (MEM-6).',
    file: 'foundation/membership/viewChange/cutDetector.ts',
    find: 'const said = unheard.has(observer) ? isThere : this.#reports.finding(generation, observer);',
    replace: 'const said = unheard.size < 0 ? isThere : this.#reports.finding(generation, observer);',
    story: 'deaf',
  },
];
