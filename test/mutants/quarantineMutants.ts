import type { Mutant } from './mutants.ts';
import type { StoryMutant } from './storyMutants.ts';

/** The seed chooses the fault plan. */
const seed = (firstSeed: number) => ({ scenario: 'quarantine', firstSeed, seeds: 1 }) as const;

/** Defects for the invariants of docs/internals/quarantine.md. */
export const quarantineSeedMutants: readonly Mutant[] = [
  {
    name: 'quarantine for graceful stops',
    about: 'An announced stop counts as a crash (QUAR-3).',
    file: 'management/autopilot/quarantine/symptoms.ts',
    find: 'presence.isStopping = true;',
    replace: 'presence.isStopping = false;',
    ...seed(18),
  },
  {
    name: 'no quarantine for damage',
    about: 'A replica does not count its damages (QUAR-5).',
    file: 'store/cell/applier.ts',
    find: 'this.damages++;',
    replace: 'this.damages = 0;',
    ...seed(14),
  },
  {
    name: 'a leader stays in quarantine',
    about: 'No follower requests the leaderships of a quarantined peer (QUAR-5).',
    file: 'management/autopilot/quarantine/leaderTakeover.ts',
    find: 'if (isQuarantined(quarantine?.all, leader)) return true;',
    replace: 'if (isQuarantined(quarantine?.all, leader)) return false;',
    ...seed(44),
  },
];

export const quarantineMutants: readonly StoryMutant[] = [
  {
    name: 'quarantine of half the peers',
    about: 'One of two peers is quarantined (QUAR-1).',
    file: 'management/autopilot/loops/quarantine.ts',
    find: 'healthy.length - 1',
    replace: 'healthy.length',
    story: 'management/autopilot/loops/quarantine.test.ts',
  },
  {
    name: 'quarantine as a ban',
    about: 'A worker leaves a quarantined peer although no other peer can take it (QUAR-2).',
    file: 'apps/hosting/placement.ts',
    find: '!part.isStep && plan.canEvacuate(part, [])',
    replace: '!part.isStep',
    story: 'apps/hosting/placement.test.ts',
  },
  {
    name: 'quarantine for a bad release',
    about: 'Failures on other peers do not clear a suspect (QUAR-3).',
    file: 'apps/hosting/quarantine/diagnosis.ts',
    find: "if (isWidespread(others)) return 'cleared';",
    replace: '',
    story: 'apps/hosting/quarantine/diagnosis.test.ts',
  },
  {
    name: 'quarantine on old evidence',
    about: 'The symptoms of a peer outlast its readmission (QUAR-4).',
    file: 'management/autopilot/quarantine/quarantineSensor.ts',
    find: 'this.#active = activeIn(all);',
    replace: 'this.#active = activeIn([]);',
    story: 'management/autopilot/quarantine/quarantineSensor.test.ts',
  },
];
