import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DataSystem, databaseApp, query } from './data/dataSystem.mjs';
import { goal, pause } from './deployedApps.mjs';

/** Turns on backups, writes rows of 1 kB before and after the base backup, drops their table and restores it. */
export async function dropAndRestore(apps, rows) {
  const [folder, policy] = [join(apps.folder, 'backups'), join(apps.folder, 'policy.yaml')];
  mkdirSync(folder);
  writeFileSync(policy, `backup:\n  folder: ${folder}\n  keep: 7\n`);
  const url = await apps.urlAt(apps.running[0]);
  const insert = `insert into orders select repeat(md5(i::text), 32) from generate_series(1, ${rows / 2}) i`;
  await query(url, `create table orders (note text); ${insert}`);
  await apps.selfman(['policy', 'set', policy]);
  await apps.system.until('a base backup', async () => (await apps.data())?.backupAtMs, 60_000);
  const { backupAtMs } = await apps.data();
  await query(url, insert);
  await pause(10);
  const at = new Date().toISOString();
  await pause(1_000);
  await query(url, 'drop table orders');
  const beganMs = performance.now();
  await apps.selfman(['restore', '--database', 'shop.db', '--at', at]);
  const [{ count }] = await query(url, 'select count(*) from orders');
  return { missing: rows - count, seconds: (performance.now() - beganMs) / 1_000, backupAtMs };
}

export const experiment = {
  title: 'Restoring a dropped table',
  run: () =>
    DataSystem.with(databaseApp, async (apps) => {
      const { missing, seconds } = await dropAndRestore(apps, 100_000);
      return {
        method:
          'A table of 100 MB, half of it written after the base backup, is dropped. `selfman restore --database` goes back to a second before.',
        columns: ['rows missing', 'seconds until they can be read'],
        rows: [[missing, seconds]],
        goals: [goal('rows missing', missing, '0', missing === 0), goal('seconds', seconds, '≤ 60', seconds <= 60)],
      };
    }),
};
