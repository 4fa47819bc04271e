/** The undo in a system without a policy. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: 2 * testMsMax });

const bed = bedForFile();
/** Each has 1 KB. */
const ballastRows = sized({ small: 10_000, large: 1_000_000 });
const server = await bundledProgram(join(import.meta.dirname, 'turns/server.ts'));

const selfman = (words, machine = bed.first) => machine.selfman(`${words} 2>&1`, commandMsMax);
const ask = async (path, app = 'shop') => JSON.parse(await eventually(() => bed.first.request(app, path)));

function deploy(migration) {
  const appFile = `release: psql "$DATABASE_URL" -f migration.sql -v ON_ERROR_STOP=1
services:
  web: { command: node server.mjs, depends_on: [db, cache], keep: data }
  db: { store: postgres }
  cache: { store: redis }`;

  const files = { 'selfman.yaml': appFile, 'server.mjs': server, 'migration.sql': migration };
  return deployFiles(bed.first, 'shop', files, '2>&1');
}

async function afterSomeTurns() {
  const { file } = await ask('/start');
  await eventually(async () => expect((await ask('/start')).file).toBeGreaterThan(file + 2));

  return ask('/stop');
}

beforeAll(async () => {
  await bed.startSystem();
  await deploy(`create table ballast as select repeat(md5(i::text), 32) from generate_series(1, ${ballastRows}) i`);
  await untilCopiesFollow(bed.first, commandMsMax);
}, 2 * testMsMax);

test('one command takes a dropped table back with the files and keys, and another undoes that', async () => {
  const before = await afterSomeTurns();
  expect(await deploy('drop table turns, ballast')).toMatch(
    /Restore point p1 has v1, shop.web, shop.db and shop.cache/,
  );
  const after = await afterSomeTurns();
  expect(after.rows).toBeLessThan(after.file);

  const output = await selfman('rollback shop --with-data');
  expect(output).not.toContain('Warning');
  expect(await ask('/stop')).toEqual(before);
  const count = await selfman(`run shop -- 'psql "$DATABASE_URL" -Atc "select count(*) from ballast"'`);
  expect(count).toContain(String(ballastRows));

  await selfman(/To undo this restore: selfman (.*)/.exec(output)[1]);
  expect(await ask('/stop')).toEqual(after);
});

test('a migration right after a restore has its point, which can be restored under another name', async () => {
  const before = await ask('/stop');
  const [, point] = /Restore point (p\d+) has v2, shop.web, shop.db and shop.cache/.exec(
    await deploy('truncate turns'),
  );

  await selfman(`apps restore shop --point ${point} --as old`);
  await selfman('apps start old');
  expect(await ask('/stop', 'old')).toEqual(before);
});

test('the database and the store can each be restored to a time', async () => {
  const before = await afterSomeTurns();
  await pause(1_000);
  const time = new Date().toISOString();
  const after = await afterSomeTurns();

  await selfman(`backups restore --database shop.db --at ${time}`);
  await selfman(`backups restore --store shop.cache --at ${time}`);
  expect(await ask('/stop')).toEqual({ ...before, file: after.file });
});

test('an idle database has no process for its backups, and status says that nothing is off-site', async () => {
  const programs = () => execFileSync('ps', ['-eo', 'comm'], { encoding: 'utf8' });

  await eventually(async () => expect(programs()).not.toMatch(/pg_receivewal|pg_basebackup/));
  expect(await selfman('status')).toMatch(/no regular backup/);
  expect(await selfman('disk shop')).toMatch(/^points /m);
});

test('a point whose only local backup is on an absent peer is listed as incomplete, and blocks no release', async () => {
  const [, point] = /point (p\d+)/.exec(await selfman('points create shop'));
  const notes = await Promise.all(bed.machines.map((one) => one.run("find a/stores -path '*/shop.db.*/points/*'")));
  const { name: archiver } = bed.machines.find((_, i) => notes[i].trim() !== '');
  const other = bed.machines.find(({ name }) => name !== archiver);
  await bed.machine(archiver).powerOff();

  await eventually(async () => expect(await selfman('points shop', other)).toContain(`${archiver}, which does not`));
  await expect(selfman(`apps restore shop --point ${point}`, other)).rejects.toThrow(/has lost shop/);
  expect(await eventually(() => selfman('points create shop', other))).toContain('shop.web, shop.db and shop.cache');
});
