import type { Mutant } from './mutants.ts';

/** How a system that begins, or is upgraded, could go wrong. */
export const systemMutants: readonly Mutant[] = [
  {
    name: 'still empty',
    about: 'A peer that is about to belong to a system says that it belongs to none (FND-2).',
    file: 'foundation/membership/membershipPeer.ts',
    find: '    this.#founding?.done();\n    this.#belonging = { systemId',
    replace: '    this.#belonging = { systemId',
    scenario: 'beginning',
    firstSeed: 1,
    seeds: 40,
  },
  {
    name: 'raise too early',
    about: 'A cell uses new entries although a member that is down may not know them (UP-1).',
    file: 'store/cell/featureLevels.ts',
    find: "status !== 'left' && (status !== 'dead' || holders.has(id))",
    replace: "status === 'alive' && (id !== '' || holders.has(id))",
    scenario: 'upgrade',
    firstSeed: 11,
    seeds: 5,
  },
  {
    name: 'a run goes on after its peer',
    about: 'A peer that starts again begins a run that it had begun before (HOST-2).',
    file: 'apps/hosting/jobs/ownRuns.ts',
    find: 'if (run.life === bootId && !this.#begun.has(name))',
    replace: 'if (!this.#begun.has(name))',
    scenario: 'apps',
    firstSeed: 1,
    seeds: 5,
  },
];
