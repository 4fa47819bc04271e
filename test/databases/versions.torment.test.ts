import { execFileSync } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { databaseApp, query } from '../../bench/hosting/data/dataSystem.mjs';
import {
  addOrders,
  countOrders,
  DatabaseSystem,
  moment,
  newFolder,
  pathsIn,
  patience,
  untilMarked,
  verifiedChain,
} from './databaseSystem.ts';
import { blocksBelow, runLines } from './manual.ts';

// A case waits for several backups and restores.
vi.setConfig({ testTimeout: 900_000 });

/* Three peers with PostgreSQL 15 from Debian, and 18 with pgvector from conda-forge. */
const newer = join(import.meta.dirname, '../../.cache/postgres-18');
const apps = new DatabaseSystem();
const backups = newFolder();
const extensions = 'extensions: [pg_stat_statements, earthdistance, amcheck]';
const distance = 'select round(earth_distance(ll_to_earth(0, 0), ll_to_earth(0, 1)))';
let chain: string;

function deploy(options: string, name = 'shop', rest = ''): Promise<string> {
  const file = databaseApp['selfman.yaml'].replace('postgres', `postgres, ${options}`) + rest;
  return apps.deployFiles({ ...databaseApp, 'selfman.yaml': file }, name);
}

async function psql(app: string, text: string): Promise<string> {
  return (await apps.selfman(['run', app, '--', 'psql', '-Atc', text])).trim();
}

beforeAll(async () => {
  if (!existsSync(join(newer, 'lib/vector.so')))
    execFileSync('micromamba', ['create', '-qy', '-p', newer, '-c', 'conda-forge', 'postgresql=18', 'pgvector']);
  vi.stubEnv('SELFMAN_POSTGRES_PATH', `/usr/lib/postgresql/15/bin:${newer}/bin`);

  await apps.start(3);
  await deploy('version: 15');
  await apps.sql(addOrders(1, 20_000));
}, 600_000);

afterAll(async () => {
  await apps.stop();
  rmSync(backups, { recursive: true });
});

test('deploy refuses what the peers cannot run', async () => {
  await expect(deploy('version: 18')).rejects.toThrow('db has PostgreSQL 15, and a database keeps its version');
  await expect(deploy('version: 17', 'other')).rejects.toThrow('Install postgresql-17');
  await expect(deploy('extensions: [vector]')).rejects.toThrow('Install postgresql-15-pgvector');
});

test('new extensions exist before the release command, and settings apply without a restart', async () => {
  const started = await apps.sql('select pg_postmaster_start_time()::text');
  await apps.sql('create extension cube');
  await deploy(`${extensions}, settings: { work_mem: 9MB }`, 'shop', `release: psql -c '${distance}'`);

  expect(await apps.sql(distance)).toBe('111320');
  expect(await apps.sql("select count(*) > 0 from pg_stat_statements where query like '%ll_to_earth%'")).toBe('true');
  await apps.sql("select bt_index_check('orders_pkey'), pg_stat_statements_reset()");
  expect(await apps.sql('show work_mem')).toBe('9MB');
  expect(await apps.sql('select pg_postmaster_start_time()::text')).toBe(started);
});

test.each([
  "copy (select 1) to program 'true'",
  "select pg_read_file('PG_VERSION')",
  'create extension postgres_fdw',
  'create database other',
  'alter function earth() security definer',
])('the role may not run %s', async (text) => {
  await expect(apps.sql(text)).rejects.toThrow(/superuser|permission denied|must be owner/);
});

test('the gate accepts TLS', async () => {
  const command = 'psql "$DATABASE_URL?sslmode=require" -c "\\conninfo"';
  expect(await apps.selfman(['run', 'shop', '--', 'sh', '-c', command])).toContain('SSL connection');

  const url = `${await apps.urlAt(apps.running[1])}?sslmode=no-verify`;
  expect(await query(url, 'select * from orders')).toHaveLength(20_000);
});

test('a new database gets a version that has its extensions', async () => {
  await deploy(extensions.replace('[', '[vector, '), 'other');

  expect(await apps.data('other')).toMatchObject({ major: 18 });
  expect(await psql('other', "select '[0,0]'::vector <-> '[3,4]'")).toBe('5');
});

test('the manual moves a database in, wholly or not at all', async () => {
  const lines = blocksBelow('Moving a database in')[0]!.replaceAll('shop', 'other');
  const variables = { OLD_URL: await apps.urlAt(apps.running[0]) };

  // The dump breaks off, once with an error and once without.
  for (const code of [1, 0]) {
    const broken = `pg_dump() { command pg_dump "$@" | head -c 2000000; return ${code}; }`;
    await expect(runLines(apps, `${broken}\n${lines}`, variables)).rejects.toThrow();
    expect(await psql('other', "select to_regclass('orders')")).toBe('');
  }

  await runLines(apps, lines, variables);
  expect(await psql('other', countOrders)).toBe('20000');
});

test('both versions pass their test restore, and a restore uses the version of its backup', async () => {
  await apps.setBackup({ folder: backups, keep: 7 });
  chain = await verifiedChain(backups);
  const notes = () =>
    pathsIn(join(backups, 'other.db'), /\d$/)
      .flatMap((one) => pathsIn(one, /^base/))
      .flatMap((one) => pathsIn(one, /verified/));
  await expect.poll(notes, patience).toHaveLength(1);

  await deploy(extensions, 'other');
  await psql('other', 'drop table orders');
  await untilMarked(chain, await moment());

  expect(await apps.restore('--snapshot', basename(chain), '--as', 'other.db')).toContain('It now runs PostgreSQL 15');
  expect(await psql('other', countOrders)).toBe('20000');
  await expect.poll(() => apps.data('other'), patience).toMatchObject({ state: 'ok', major: 15, problem: '' });
});

test('PG-20: one option upgrades from 15 to 18, also an application that cannot be rehearsed', async () => {
  const file = databaseApp['selfman.yaml'].replace('postgres', `postgres, version: 18, ${extensions}`);
  const upgrade = (text: string, ...words: string[]) => {
    writeFileSync(join(apps.folder, 'shop/selfman.yaml'), text);
    return apps.selfman(['deploy', join(apps.folder, 'shop'), '--upgrade-postgres', ...words]);
  };
  await apps.sql('create unlogged table system_user as select 1 as one');

  expect(await upgrade(file, '--rehearse')).toMatch(/from PostgreSQL 15 to 18.*The rehearsal has passed/s);
  expect(await psql('shop', 'show server_version')).toMatch(/^15/);

  const open = file.replace('command:', 'isolation: none, command:');
  await expect(upgrade(open)).rejects.toThrow('its result is unknown: web has isolation: none');
  expect(await upgrade(open, '--accept-unknown')).toContain('db runs PostgreSQL 18');

  expect(await psql('shop', 'show server_version')).toMatch(/^18/);
  expect(await psql('shop', countOrders)).toBe('20000');
  expect(await psql('shop', 'select one from "system_user"')).toBe('1');
  expect(await psql('shop', distance)).toBe('111320');
  expect(await psql('shop', 'select pg_stat_statements_reset() is not null')).toBe('t');
  expect(await psql('shop', 'drop extension amcheck')).toBe('DROP EXTENSION');
});
