import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { databaseApp, processesOf, query } from '../../bench/hosting/data/dataSystem.mjs';
import { deployKeyIn } from '../../src/cli/connection/deployKey.ts';
import { fetchText } from '../../src/cli/connection/httpClient.ts';
import type { RepositoryAccess, Snapshot } from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { hideRepository } from '../backups/missingRepository.ts';
import {
  addOrders,
  bytesIn,
  countOrders,
  DatabaseSystem,
  damage,
  damages,
  moment,
  newFolder,
  pathsIn,
  patience,
} from './databaseSystem.ts';
import { blocksBelow } from './manual.ts';

/* Three peers back up a database of 110 MB to a repository. Each test continues with what the previous one left. */
const apps = new DatabaseSystem();
const folder = newFolder();
const repository = join(folder, 'repository');
const slowly = { ...patience, interval: 2_000 };
const nobody = 65_534;
let access: RepositoryAccess;
/** A time at which there were 202,000 orders. */
let at: string;

async function newest(): Promise<Snapshot | undefined> {
  return (await new Repository(access).list()).snapshots.find(({ name }) => name === 'shop.db');
}

async function untilSaved(time: string): Promise<void> {
  await expect.poll(async () => (await newest())?.toMs, slowly).toBeGreaterThan(Date.parse(time));
}

async function backUp(): Promise<void> {
  const dueMs = await apps.system.ask('/backups', 'POST');
  await expect.poll(async () => (await newest())?.fromMs, slowly).toBeGreaterThan(dueMs);
}

/** Returns the ids of the processes of a peer that run a program. */
function programsOf(peer: object, name: string): number[] {
  const rows = String(spawnSync('ps', ['-o', 'pid=,comm=', '-p', processesOf(peer).join()]).stdout).split('\n');
  return rows.filter((row) => row.endsWith(name)).map((row) => Number.parseInt(row, 10));
}

const archiver = () => apps.running.find((peer) => programsOf(peer, 'pg_receivewal').length > 0);

/** Pauses the next run of a program until the test ends. */
async function hold(name: string): Promise<void> {
  let pids: number[] = [];
  const find = () => (pids = apps.running.flatMap((peer) => programsOf(peer, name)));
  await expect.poll(find, { ...patience, interval: 5 }).not.toEqual([]);

  process.kill(pids[0]!, 'SIGSTOP');
  onTestFinished(() => void spawnSync('kill', ['-CONT', String(pids[0])]));
}

/** Runs lines as a user with nothing but restic, PostgreSQL and the files in a directory. */
function runAsNobody(cwd: string, lines: string, variables: object = {}): string {
  execFileSync('chown', ['-R', String(nobody), cwd]);
  const env = { PATH: '/usr/lib/postgresql/15/bin:/usr/bin:/bin', HOME: cwd, ...variables };
  return execFileSync('sh', ['-ec', lines], { cwd, env, uid: nobody, gid: nobody, encoding: 'utf8', timeout: 100_000 });
}

function scratch(): string {
  const path = newFolder();
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

beforeAll(async () => {
  await apps.open(3);
  await apps.sql(addOrders(1, 200_000));
  await apps.sql('vacuum freeze analyze orders');
  await apps.setBackup({ repository, keep: 7 });

  const data = apps.running[0].data;
  access = await (await fetchText('/backups/key', { data }, 'POST', undefined, deployKeyIn(data))).json();
  await vi.waitUntil(() => newest().catch(() => undefined), slowly);
}, 300_000);

afterAll(async () => {
  await apps.stop();
  rmSync(folder, { recursive: true });
});

test('a second full backup after a change of 1% adds at most 5%', async () => {
  const first = bytesIn(repository);
  await apps.sql(addOrders(200_001, 202_000));
  await backUp();

  expect(bytesIn(repository) - first).toBeLessThan(0.05 * first);
});

test('a series reaches the beginning of the next one', async () => {
  const { series, fromMs } = (await newest())!;
  const formerEnd = async () =>
    (await new Repository(access).list()).snapshots.find((one) => one.name === 'shop.db' && one.series !== series)
      ?.toMs;

  await expect.poll(formerEnd, slowly).toBeGreaterThanOrEqual(fromMs);
});

test('restic and PostgreSQL alone read a snapshot, as the manual says', async () => {
  const cwd = scratch();
  const ID = (await newest())!.id;
  spawnSync('cp', ['-r', repository, cwd]);

  const variables = { ID, RESTIC_REPOSITORY: 'repository', RESTIC_PASSWORD: access.password };
  runAsNobody(cwd, blocksBelow('Reading a snapshot without Selfman')[0]!, variables);

  expect(runAsNobody(cwd, "grep -c '^[0-9]' shop.sql")).toBe('202000\n');
});

test('--as restores the last moment into another application, and leaves the original', async () => {
  await expect(apps.restore('--as', 'staging.db')).rejects.toThrow('staging.db');
  await apps.deployFiles(databaseApp, 'staging');
  at = await moment();
  await apps.sql('delete from orders where n <= 2000');

  await apps.restore('--at', at, '--as', 'staging.db');

  expect(await query(await apps.urlAt(apps.running[0], 'staging'), countOrders)).toEqual([{ count: '202000' }]);
  expect(await apps.sql(countOrders)).toBe('200000');
  await apps.selfman(['apps', 'remove', 'staging']);
});

test('--to writes a data directory, and overwrites nothing', async () => {
  const cwd = scratch();
  const output = await apps.restore('--at', at, '--to', join(cwd, 'copy'));
  await expect(apps.restore('--to', cwd)).rejects.toThrow('is no empty directory');

  const lines = output.slice(output.indexOf('  pg_ctl')).trimEnd();
  const statements = [countOrders, 'show max_logical_replication_workers', 'show max_worker_processes'];
  const options = statements.map((one) => `-c '${one}'`).join(' ');
  const rows = runAsNobody(cwd, `trap 'pg_ctl -D copy stop' EXIT\n${lines} -At ${options}`);
  expect(rows).toMatch(/^202000\n0\n0$/m);
});

test.each(damages)(
  'with a pack %s, a restore changes nothing',
  async (how) => {
    const packs = pathsIn(join(repository, 'data')).flatMap((one) => pathsIn(one));
    for (const pack of packs.filter((path) => statSync(path).size > 10 * 2 ** 20)) onTestFinished(damage(pack, how));

    const snapshot = (await newest())!.id;
    await expect(apps.restore('--snapshot', snapshot)).rejects.toThrow('Nothing was restored');
    expect(await apps.sql(countOrders)).toBe('200000');
  },
  600_000,
);

test('the log reaches the repository while a base backup lasts', async () => {
  const { series } = (await newest())!;
  await apps.system.ask('/backups', 'POST');
  await hold('pg_basebackup');

  // An idle database uploads nothing.
  const before = await moment();
  await apps.sql('create table changed ()');

  await untilSaved(before);
  expect(await newest()).toMatchObject({ series });
});

test('a new archiver continues the log before it has a base backup, also across a failover', async () => {
  await backUp();
  const former = archiver();
  await apps.selfman(['apps', 'lead', 'shop', 'db', former.name]);
  await apps.untilWhole();
  await apps.sql(addOrders(11, 20));
  const beforeCrash = await moment();

  await apps.crash(former, true);
  onTestFinished(() => apps.system.start(former));
  await hold('pg_basebackup');
  await untilSaved(beforeCrash);

  const { id, continues } = (await newest())!;
  expect(continues).toBeDefined();
  await apps.restore('--snapshot', id);
  expect(await apps.sql(countOrders)).toBe('200010');
}, 300_000);

test('a restore in place can be undone', async () => {
  await apps.sql(addOrders(1, 10));
  const count = await apps.sql(countOrders);
  const undo = await moment();

  await apps.restore('--at', at);
  expect(await apps.sql(countOrders)).toBe('202000');

  await apps.restore('--at', undo);
  expect(await apps.sql(countOrders)).toBe(count);
}, 300_000);

test('the log for an unreachable repository is dropped at its limit, and backups begin again', async () => {
  await apps.untilWhole();
  await backUp();
  const spools = pathsIn(join(archiver().data, 'stores'), /scratch/);
  const bringBack = hideRepository(repository);

  const fill = "select pg_logical_emit_message(true, 'filler', repeat('x', 50000000))";
  for (let i = 0; i < 46; i++) await apps.sql(fill);
  await expect.poll(() => spools.filter(existsSync), patience).toEqual([]);

  bringBack();
  await untilSaved(await moment());
}, 600_000);
