import type { Mutant } from './mutants.ts';
import type { StoryMutant } from './storyMutants.ts';

const seeds = { scenario: 'postgres', firstSeed: 1, seeds: 100 };

/** Defects for the invariants of docs/internals/data-tier.md. */
export const dataMutants: readonly Mutant[] = [
  {
    name: 'any standby takes over',
    about: 'A standby that is not named becomes the primary (PG-2).',
    file: 'apps/hosting/data/failoverRules.ts',
    find: 'if (sync === self.peer && own?.lineage',
    replace: "if (sync !== '' && own?.lineage",
    ...seeds,
  },
  {
    name: 'commits wait only for the next standby',
    about: 'The named standby misses commits while the record still names it (PG-3).',
    file: 'apps/hosting/data/dataRecords.ts',
    find: '[next, sync].filter((name) => name !== noPeer);',
    replace: '[next, sync].filter((name) => name !== noPeer).slice(0, 1);',
    ...seeds,
  },
  {
    name: 'name a standby that has not confirmed',
    about: 'A standby is named although it lacks earlier commits (PG-3).',
    file: 'apps/hosting/data/primaryRules.ts',
    find: 'if (own.confirmed === version) {',
    replace: 'if (own.confirmed <= version) {',
    ...seeds,
  },
  {
    name: 'go on alone with three machines',
    about: 'Commits rest on one disk although a standby is only away (PG-21).',
    file: 'apps/hosting/data/primaryRules.ts',
    find: 'if (mustAwaitStandby(set, situation))',
    replace: 'if (self.isLeaving && mustAwaitStandby(set, situation))',
    ...seeds,
  },
  {
    name: 'trust the primary about its standby',
    about: 'A former primary with commits of its own is named (PG-4).',
    file: 'apps/hosting/data/primaryRules.ts',
    find: "state.role === 'standby' && state.timeline === own.timeline",
    replace: "state.role === 'standby'",
    ...seeds,
  },
];

export const folderMutants: readonly StoryMutant[] = [
  {
    name: 'a copy of a folder takes over',
    about: 'A copy that lacks the last writes continues after a crash (KEEP-3).',
    file: 'apps/hosting/data/folderRules.ts',
    find: 'if (!isNew || (isRestoring(folder)',
    replace: 'if ((isRestoring(folder)',
    story: 'apps/hosting/data/folderRules.test.ts',
  },
  {
    name: 'a copy of a pinned folder stays current',
    about: 'The torn files of MariaDB count as a copy (CONT-6).',
    file: 'apps/hosting/data/folderRules.ts',
    find: 'pinnedBy === undefined ? folder.current : []',
    replace: 'folder.current',
    story: 'apps/hosting/data/folderRules.test.ts',
  },
  {
    name: 'services with one volume are placed apart',
    about: 'One of them waits for the folder for ever (CONT-5).',
    file: 'apps/hosting/placement.ts',
    find: 'this.pinOf(part) ?? this.#peerOfPartner(part)',
    replace: 'this.pinOf(part)',
    story: 'apps/hosting/containers/container.test.ts',
  },
  {
    name: 'send a database unchecked',
    about: 'A database that changed while it was read reaches the copy (KEEP-5).',
    file: 'apps/runner/copier/sending/sqliteFile.ts',
    find: 'follower.staleParts.length === 0 &&',
    replace: 'follower.staleParts.length >= 0 &&',
    story: 'apps/runner/copier/sending/sqliteFile.test.ts',
  },
];
