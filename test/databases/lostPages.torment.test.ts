import { copyFileSync, statSync, truncateSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { pageCheckMs, pageRecheckMs } from '../../src/apps/runner/postgres/limits.ts';
import { addOrders, countOrders, DatabaseSystem } from './databaseSystem.ts';

const churn = `drop table if exists passing; create table passing as select generate_series(1, 5000);
  truncate queue; insert into queue select generate_series(1, 5000)`;

test('PG-18: a standby whose file has shrunk or vanished is copied again, and such a primary gives way', {
  timeout: 600_000,
}, async () => {
  const apps = new DatabaseSystem();
  onTestFinished(() => apps.stop());
  await apps.open(3);

  const { primary, standby } = await apps.untilWhole();
  const third = apps.running.find(({ name }) => name !== primary && name !== standby).name;
  await apps.sql(`${addOrders(1, 2_000)}; create table queue (n int)`);
  await apps.sql('create unlogged table cache as select point(1, 1) p; create index on cache using gist (p)');

  // A later vacuum would send whole pages, and so repair the damage.
  await apps.sql('vacuum freeze analyze orders');

  // A clean shutdown writes the pages to the disk.
  for (const peer of [standby, third, primary]) {
    await apps.selfman(['apps', 'promote', 'shop.db', peer]);
    await apps.untilWhole();
  }

  // Its pages are on the disk of the primary, and only in the memory of the standbys.
  await apps.sql('create table places as select point(1, 1) p; create index on places using gist (p)');

  const path = await apps.sql("select pg_relation_filepath('orders')");
  const directories = (peer) => apps.directoriesOn(apps.peer(peer)).sort();
  const fileOn = (peer) => join(directories(peer)[0], path);
  const log = () => apps.selfman(['logs', 'shop.db', '--lines', '1000']);

  // A copy may have the file of a dropped table, which the others lack.
  const addOrphan = (peer, name) => copyFileSync(fileOn(peer), join(dirname(fileOn(peer)), name));
  addOrphan(primary, '999998');

  // Other files come and go meanwhile.
  const untilCopied = (peer) =>
    expect
      .poll(() => apps.sql(churn).then(() => directories(peer)), { timeout: 3 * pageCheckMs, interval: 1_000 })
      .toHaveLength(2)
      .catch(async () => expect.fail(`${peer} was not copied again:\n${await log()}`));

  truncateSync(fileOn(standby), statSync(fileOn(standby)).size - 9_000);
  await untilCopied(standby);
  expect(directories(third)).toHaveLength(1);

  // It has vanished, and a write at its end has made it again.
  const { size } = statSync(fileOn(third));
  for (const length of [0, size]) truncateSync(fileOn(third), length);
  await untilCopied(third);

  for (const peer of [standby, third]) {
    await apps.untilWhole();
    await apps.selfman(['apps', 'promote', 'shop.db', peer]);
    expect(await apps.sql(`${countOrders} where note <> ''`)).toBe('2000');
  }

  expect((await log()).match(/its file \S+ has lost pages/g)).toEqual(Array(2).fill(`its file ${path} has lost pages`));

  expect(await apps.selfman(['status']).catch(String)).not.toContain('has lost pages');

  await apps.untilWhole();
  for (const peer of [primary, standby]) addOrphan(peer, '999999');
  await pause(pageCheckMs + 2 * pageRecheckMs);
  expect((await apps.data()).lostPages).toBeUndefined();

  expect((await apps.data()).primary).toBe(third);

  const copiesBefore = directories(third).length;
  truncateSync(fileOn(third), 8_192);
  await expect.poll(async () => (await apps.data())?.primary ?? third, { timeout: 3 * pageCheckMs }).not.toBe(third);
  expect(await apps.sql(`${countOrders} where note <> ''`)).toBe('2000');
  const why = () => apps.selfman(['why', 'shop']);
  await expect.poll(why, { timeout: pageCheckMs }).toContain(`${third} has lost pages of its file ${path}`);

  await expect.poll(() => directories(third), { timeout: pageCheckMs }).toHaveLength(copiesBefore + 1);
  await apps.untilWhole();
  expect(await apps.selfman(['status']).catch(String)).not.toContain('has lost pages');
});
