/** PG-17: `selfman apps convert --managed`. */
import { expect, test, vi } from 'vitest';
import { deployFiles, instanceOf } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { compose, project, sqlAt, startWithoutPostgres } from './imageSystem.ts';

vi.setConfig({ testTimeout: 2 * testMsMax });

const clerk = 'user=clerk password=other dbname=orders';
const convert = 'apps convert shop.db --managed';
const asContainer = (more = '') => ({
  ...project,
  'compose.yaml': `${compose.replace('scale: 2', `scale: 2${more}`)}    x-selfman: { store: false }\n`,
});

const sql = (machine: Machine, statement: string, login?: string) =>
  eventually(() => sqlAt(machine, statement, login), commandMsMax);
const contentAt = (machine: Machine) =>
  sql(machine, "select count(*), md5(string_agg(name || place, '' order by id)) from items", clerk);

async function startWithContainer(variables = {}) {
  const bed = bedForTest();
  await startWithoutPostgres(bed, variables);
  await deployFiles(bed.first, 'shop', asContainer());
  await sql(bed.first, 'insert into items select n, md5(n::text) from generate_series(1, 200000) n');

  return bed;
}

test('a pinned container becomes a database with failover, and no release finds the former files', async () => {
  const bed = await startWithContainer({ SELFMAN_VOLUMES: 'off' });
  const { first } = bed;
  await deployFiles(first, 'shop', asContainer('\n    environment: [RELEASE=2]'));
  await eventually(async () => expect(await first.data()).toMatchObject([{ isPinned: true }]));

  const holder = bed.machine((await instanceOf(first, 'shop', 'db')).peer);
  const other = bed.machines.find((one) => one !== holder)!;
  const before = await contentAt(other);

  console.log(await other.selfman(convert, commandMsMax));
  expect(await contentAt(other)).toBe(before);
  expect(await sql(other, 'select word from cache')).toBe('kept');
  expect(await sql(other, 'show shared_preload_libraries; show fsync; show data_checksums')).toBe(
    'pg_stat_statements\non\non',
  );
  expect(await sql(other, 'select current_database()', 'user=shop password=top dbname=second')).toBe('second');
  await expect(other.selfman(convert)).rejects.toThrow('a managed database already');

  await sql(other, "insert into items values (0, 'after the conversion')");
  const after = await contentAt(other);
  await other.selfman('status --wait', commandMsMax);
  await holder.powerOff();
  expect(await contentAt(other)).toBe(after);
  await holder.powerOn();

  await other.selfman('rollback shop', commandMsMax);
  expect(await contentAt(other)).toBe(after);
  await expect(deployFiles(other, 'shop', asContainer())).rejects.toThrow('without the commits since its conversion');

  await other.selfman('apps remove shop');
  await deployFiles(other, 'shop', project);
  expect(await contentAt(other)).toBe(after);

  await other.selfman('apps remove shop');
  expect(await other.selfman('apps delete-data shop.db')).toContain('The folder shop.db is deleted');
  expect(await other.data()).toMatchObject([{ kind: 'database' }]);
});

test('a conversion that is refused or cancelled loses nothing, and one that loses its machine goes on', async () => {
  const bed = await startWithContainer();
  const { first } = bed;
  const before = await contentAt(first);
  const holderNow = async () => bed.machine((await first.data()).find(({ kind }) => kind === 'folder')!.primary);

  expect(await deployFiles(first, 'shop', project)).toContain(`selfman ${convert}`);
  await expect(first.selfman('apps convert shop.door --managed')).rejects.toThrow('no container with a volume');

  await sql(first, "select pg_create_physical_replication_slot('mine')");
  await expect(first.selfman(convert, commandMsMax)).rejects.toThrow('it has replication slots');
  await sql(first, "select pg_drop_replication_slot('mine')");

  await sql(first, 'alter system set wal_level = logical');
  await expect(first.selfman(convert, commandMsMax)).rejects.toThrow('its configuration sets wal_level');
  await sql(first, 'alter system reset wal_level');

  const begin = async (step: string) => {
    await first.selfman('status --wait', commandMsMax);
    const holder = await holderNow();
    const client = holder.spawn(`env SELFMAN_DATA=./a selfman ${convert}`);
    await new Promise((resolve) => client.stdout.on('data', (text) => String(text).includes(step) && resolve(text)));

    return { holder, client };
  };

  const { client } = await begin('Stopping');
  client.kill('SIGKILL');
  await first.selfman('operations cancel shop');
  expect(await contentAt(first)).toBe(before);
  expect(await first.data()).toMatchObject([{ kind: 'folder' }]);

  // The volume fails over, and the conversion follows it.
  const { holder } = await begin('Copying');
  await holder.powerOff();
  const other = bed.machines.find((one) => one !== holder)!;
  expect(await other.selfman('operations follow shop', commandMsMax)).toContain('The conversion of shop.db is done');
  expect(await contentAt(other)).toBe(before);

  await holder.powerOn();
  await other.selfman('status --wait', commandMsMax);

  // Only the volume and the database are left, and no copy of an attempt.
  for (const machine of bed.machines)
    await eventually(async () => expect((await machine.run('ls -A a/stores')).match(/.*shop\.db.*/g)).toHaveLength(2));
});

test('a database that is converted again does not get the id of the deleted one', async () => {
  const { first } = await startWithContainer();
  const before = await contentAt(first);
  await first.selfman(convert, commandMsMax);

  await first.selfman('apps remove shop');
  await deployFiles(first, 'shop', asContainer(), '--leave-data');
  expect(await first.selfman('apps delete-data shop.db')).toContain('The database shop.db is deleted');

  await first.selfman(convert, commandMsMax);
  await first.selfman('apps delete-data shop.db');
  await first.selfman('apps restart shop');
  await first.selfman('status --wait', commandMsMax);
  expect(await contentAt(first)).toBe(before);
});
