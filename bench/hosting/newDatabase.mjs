import { DataSystem, databaseApp } from './data/dataSystem.mjs';
import { goal } from './deployedApps.mjs';

export const experiment = {
  title: 'From deploy to the first query',
  run: () =>
    DataSystem.with(undefined, async (apps) => {
      const beganMs = performance.now();
      await apps.deployFiles(databaseApp);
      const output = await apps.selfman(['run', 'shop', '--', 'psql', '-Atc', 'select 1']);
      const seconds = (performance.now() - beganMs) / 1_000;
      return {
        method: 'An application with `store: postgres` is deployed, and `selfman run shop -- psql` runs `select 1`.',
        columns: ['seconds', 'output'],
        rows: [[seconds, output.trim()]],
        goals: [goal('seconds until psql prints 1', seconds, '≤ 30', seconds <= 30 && output === '1\n')],
      };
    }),
};
