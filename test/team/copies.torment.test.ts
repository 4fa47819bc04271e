/** A copy of production's databases has neither its passwords nor its connections to other servers. */
import { expect, test, vi } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { recoverFromTotalLoss, setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: 2 * testMsMax });

const files = {
  'shop/compose.yaml': `services:
  blog:
    image: mariadb
    environment: { MYSQL_ROOT_PASSWORD: $PASSWORD, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: $PASSWORD }
  db:
    image: pgvector/pgvector:pg17
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/db }
    secrets: [db]
secrets: { db: { file: db.txt } }`,
  'shop/.env': 'PASSWORD=top',
  'shop/.env.pr': 'PASSWORD=other',
  'shop/db.txt': 'top\n',
  'shop/db.txt.pr': 'other\n',
  'clock/compose.yaml': `services:
  client: { image: postgres:15, entrypoint: [sleep, infinity], init: true }
  db:
    image: postgres:15
    command: postgres -c shared_preload_libraries=pg_cron
    environment: { POSTGRES_PASSWORD: top }
  plain:
    image: postgres:15
    command: postgres -c shared_preload_libraries=pg_cron
    environment: { POSTGRES_PASSWORD: top }
    x-selfman: { store: false }`,
};

// Both lead to a socket that does not exist. The owner of the subscription is no superuser, so it needs a password.
const reachOutside = `create extension postgres_fdw;
  create server erp foreign data wrapper postgres_fdw options (host '/nowhere');
  create user mapping for postgres server erp options (user 'erp', password 'secret');
  create foreign table stock (count int) server erp;
  create subscription orders connection 'host=/nowhere password=secret' publication orders with (connect = false);
  create role clerk;
  alter subscription orders owner to clerk;
  alter subscription orders enable`;
const listOutside = 'select subenabled, subslotname, subconninfo, umoptions from pg_subscription, pg_user_mapping';
const attached = 't|orders|host=/nowhere password=secret|{user=erp,password=secret}';
const detached = 'f|||{user=erp}';
const listJobs = 'select active from cron.job';
const countCronWorkers = "select count(*) from pg_stat_activity where backend_type = 'pg_cron launcher'";

const bed = bedForFile({ machines: 1 });

const selfman = async (words) => (await bed.first.selfman(`${words} < /dev/null`, commandMsMax)).trim();
const psql = (app, text) => selfman(`exec ${app}.db psql -XqAtwc ${shellWord(text)}`);
const cronWorkersOf = (app) => selfman(`exec ${app}.plain psql -U postgres -XAtc ${shellWord(countCronWorkers)}`);

/** Returns the command that restores the newest backup of a part in place. */
async function restoreCommand(kind, name) {
  const { snapshots } = JSON.parse(await selfman('backups --key recovery.json --json'));
  const { id } = snapshots.find((one) => one.kind === kind && one.name === name);

  return `backups restore --${kind} ${name} --snapshot ${id}`;
}

test('a copy has its own passwords, and reaches no server of production', async () => {
  const mariadb = (app, login, text) => selfman(`exec ${app}.blog mariadb -N ${login} blog -e ${shellWord(text)}`);

  await startWithImages(bed, { mariadb: 'mariadb', 'pgvector/pgvector:pg17': 'pgvector', 'postgres:15': 'postgres' });
  await setUpBackups(bed);
  writeFiles(bed.first.home, files);
  await selfman('deploy ./shop');

  await psql('shop', reachOutside);
  await mariadb('shop', '-uroot -ptop', "create table t as select 7; create user clerk identified by 'secret'");
  await selfman('backups now');

  await selfman('deploy ./shop --env pr --data-from shop --expires 1h');
  await eventually(async () => expect(await mariadb('shop-pr', '-ublog -pother', 'select * from t')).toBe('7'));
  await expect(mariadb('shop-pr', '-ublog -ptop', 'do 1')).rejects.toThrow('Access denied');
  expect(await mariadb('shop-pr', '-uroot -pother', "select user from mysql.user where user = 'clerk'")).toBe('');

  expect(await psql('shop-pr', listOutside)).toBe(detached);
  expect(await psql('shop', listOutside)).toBe(attached);
  await expect(psql('shop-pr', 'table stock')).rejects.toThrow('has no handler');

  await expect(bed.first.run('timeout 20 env SELFMAN_DATA=./a selfman proxy shop-pr.db')).rejects.toThrow(
    '//postgres:other@',
  );
  expect(await selfman("exec --user mysql shop.blog sh -c 'id -un; id -gn'")).toBe('mysql\nmysql');
  await expect(selfman('exec --user ada shop.blog id')).rejects.toThrow('its image has no user ada');
});

test('a restore to another name disables the jobs of pg_cron, and one in place keeps them', async () => {
  for (const name of ['clock', 'spare']) await selfman(`deploy ./clock --name ${name}`);
  await psql('clock', "create extension pg_cron; select cron.schedule('* * * * *', 'select 1')");
  await selfman('backups now');

  expect(await selfman('backups restore --database clock.db --as spare.db')).toMatch(/spare.db, .*: 1 pg_cron job\./);
  expect(await psql('spare', listJobs)).toBe('f');

  expect(await selfman(await restoreCommand('database', 'clock.db'))).not.toContain('Disabled');
  expect(await psql('clock', listJobs)).toBe('t');
});

test('PostgreSQL on a volume starts no background workers in a copy', async () => {
  expect(await selfman('backups restore --folder clock.plain --as spare.plain')).toContain('the jobs, the replication');

  await eventually(async () => expect(await cronWorkersOf('spare')).toBe('0'));
  expect(await cronWorkersOf('clock')).toBe('1');
});

test('the backup of other data with the same name gives a copy each time, unless it is taken over', async () => {
  const commands = [await restoreCommand('database', 'clock.db'), await restoreCommand('folder', 'clock.plain')];
  await selfman('apps remove spare');
  await selfman('apps remove clock');
  for (const name of ['clock.db', 'clock.plain']) await eventually(() => selfman(`apps delete-data ${name}`));
  await selfman('deploy ./clock');

  for (const command of [...commands, commands[0]]) expect(await selfman(command)).toMatch(/Disabled .* --take-over/);
  expect(await psql('clock', listJobs)).toBe('f');

  for (const command of commands) expect(await selfman(`${command} --take-over`)).not.toContain('Disabled');
  expect(await psql('clock', listJobs)).toBe('t');
  await eventually(async () => expect(await cronWorkersOf('clock')).toBe('1'));

  await selfman('backups now');
});

test('a rehearsal disables subscriptions and jobs, also in a later restore, and a takeover keeps them', async () => {
  const readOutside = async () => [await psql('shop', listOutside), await psql('clock', listJobs)];

  const rehearsal = await recoverFromTotalLoss(bed, '');
  expect(rehearsal).toMatch(/shop.db, .*: 1 subscription, 1 foreign server password, 1 foreign-data wrapper\./);
  expect(rehearsal).toMatch(/clock.plain, .*: the jobs, the replication/);
  expect(await readOutside()).toEqual([detached, 'f']);

  expect(await selfman(await restoreCommand('database', 'clock.db'))).toContain('1 pg_cron job');

  expect(await recoverFromTotalLoss(bed)).not.toContain('Disabled');
  expect(await readOutside()).toEqual([attached, 't']);
});
