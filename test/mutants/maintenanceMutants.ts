import type { StoryMutant } from './storyMutants.ts';

const story = 'peer/maintenance/upgradeRules.test.ts';

export const maintenanceMutants: readonly StoryMutant[] = [
  {
    name: 'restart out of turn',
    about: 'Peers restart at the same time (UP-4).',
    file: 'peer/maintenance/upgradeRules.ts',
    find: 'if (!isInstalled || !isNext) return wait;',
    replace: 'if (!isInstalled) return wait;',
    story,
  },
  {
    name: 'restart after the failure',
    about: 'A peer goes forward although the upgrade has failed during its drain (UP-5).',
    file: 'peer/maintenance/upgradeRecord.ts',
    find: "if (upgrade.phase !== (state === 'reverted' ? 'reverting' : 'running')) return upgrade;",
    replace: '',
    story,
  },
  {
    name: 'done before all have committed',
    about: 'An upgrade ends while a crash still leads back to the old version (UP-6).',
    file: 'peer/maintenance/upgradeRecord.ts',
    find: "areAll('confirmed')",
    replace: "areAll('healthy')",
    story,
  },
  {
    name: 'revert alone after the commit',
    about: 'A peer without the store goes back although the feature level may have risen (UP-7).',
    file: 'peer/maintenance/upgradeRules.ts',
    find: 'trial !== undefined && running !== committed',
    replace: 'trial !== undefined',
    story,
  },
  {
    name: 'drain beside an absent member',
    about: 'A drain succeeds although the cell needs the peer (DRAIN-1).',
    file: 'peer/maintenance/obstacles.ts',
    find: 'survivesFailuresNow < 1',
    replace: 'survivesFailuresNow < 0',
    story: 'peer/maintenance/obstacles.test.ts',
  },
  {
    name: 'drained while it is the standby',
    about: 'Commits still wait for the drained peer (DRAIN-2).',
    file: 'peer/maintenance/drainProgress.ts',
    find: ' || data.standby === peer',
    replace: '',
    story: 'peer/maintenance/drainProgress.test.ts',
  },
];
