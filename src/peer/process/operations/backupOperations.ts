import { jsonOr, type Operation, operation } from './operation.ts';
import { flag } from './parameters.ts';

export const backupOperations: readonly Operation[] = [
  operation({
    route: 'POST /backups',
    role: 'operate',
    summary: 'Begins a backup of all data to the repository. JSON: its time in milliseconds since 1970',
    run: async ({ repository }) => jsonOr('Cannot begin a backup', await repository.beginRound(), 409),
  }),
  operation({
    route: 'POST /backups/key',
    role: 'admin',
    needsDeployKey: true,
    input: { save: flag },
    summary: 'JSON: the `address` and the `password` of the repository. `save` says that they go into a recovery file',
    run: async ({ repository }, { save }) =>
      jsonOr('Cannot read the key of the backups', await repository.access(save), 409),
  }),
];
