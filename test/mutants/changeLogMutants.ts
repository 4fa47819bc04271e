import type { Mutant } from './mutants.ts';
import type { StoryMutant } from './storyMutants.ts';

const writer = 'store/state/changeLog/changeWriter.ts';

export const changeLogSeedMutants: readonly Mutant[] = [
  {
    name: 'the change log has the writes of trials',
    about: 'A restore has writes that no client has seen (LOG-1).',
    file: writer,
    find: ' && !this.#source.isInTrial;',
    replace: ';',
    scenario: 'scripts',
    firstSeed: 1,
    seeds: 20,
  },
  {
    name: 'a chunk closes the versions of undecided transactions',
    about: 'A restore to a closed version lacks a part of a transaction (LOG-2).',
    file: writer,
    find: 'this.#source.intents.lowestUndecided - 1',
    replace: 'Infinity',
    scenario: 'transfers',
    firstSeed: 1,
    seeds: 20,
  },
  {
    name: 'the writes of one transaction have different versions in the change log',
    about: 'A restore to a time between them has a part of it (LOG-3).',
    file: writer,
    find: "{ kind: 'put', version, key,",
    replace: "{ kind: 'put', version: version + (key.charCodeAt(key.length - 1) % 2), key,",
    scenario: 'transfers',
    firstSeed: 1,
    seeds: 20,
  },
];

export const changeLogMutants: readonly StoryMutant[] = [
  {
    name: 'the change log passes a gap',
    about: 'A restore lacks the changes of a dropped chunk, and reports success (LOG-1).',
    file: 'store/state/changeLog/logProgress.ts',
    find: 'rest?.after.version === known.version',
    replace: 'rest !== undefined',
    story: 'store/state/changeLog/logProgress.test.ts',
  },
  {
    name: 'a cursor continues with any later event',
    about: 'A subscriber whose next events have expired is not told (CALL-7).',
    file: 'sdk/appSdk/callable/subscription.ts',
    find: 'return (events.previous ?? beginning) === this.#stamp;',
    replace: 'return events !== undefined;',
    story: 'sdk/appSdk/callable/subscription.test.ts',
  },
];
