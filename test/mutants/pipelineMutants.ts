import type { Mutant } from './mutants.ts';

const seeds = { scenario: 'pipelines', firstSeed: 1, seeds: 40 };

export const pipelineMutants: readonly Mutant[] = [
  {
    name: 'pipelines keep their order only for each key',
    about: 'A command overtakes an earlier one of its connection, as in version 0.4 (TX-8).',
    file: 'redis/gateway/gateway.ts',
    find: 'isOrderedByKey: client.isOrderedByKey,',
    replace: 'isOrderedByKey: true,',
    ...seeds,
  },
  {
    name: 'a run of reads is not checked',
    about: 'A later read of a connection sees an older state than an earlier one in another cell (TX-28).',
    file: 'store/state/transactions/unchangedKeys.ts',
    find: 'changed < 0 ? keys.length : changed',
    replace: 'Math.max(changed, keys.length)',
    ...seeds,
  },
];
