import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DatabaseSystem } from './databaseSystem.ts';

const defineKey = (value) =>
  `create or replace function key(n int) returns int immutable language plpgsql as 'begin return ${value}; end'`;

test('a test restore finds an index that disagrees with its table', { timeout: 600_000 }, async () => {
  const apps = new DatabaseSystem();
  onTestFinished(() => apps.stop());
  await apps.open(1);

  // This function works only with the search path of the application.
  await apps.sql(`create function same(n int) returns int immutable return n; ${defineKey('same(n)')};
    create table t as select generate_series(1, 1000) n; create index on t (key(n))`);
  await apps.setBackup({ repository: join(apps.folder, 'repository') });
  await apps.selfman(['backups', 'now']);

  await apps.sql(defineKey('n + 1'));
  await expect(apps.selfman(['backups', 'now'])).rejects.toThrow('lacks matching index tuple');
});
