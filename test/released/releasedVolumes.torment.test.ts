import { beforeAll, expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { version } from '../../src/management/httpApi/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles, reportOf, runIn } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { startNpmMirror } from '../fixtures/testBed/mirror.ts';
import { packNext } from '../fixtures/testBed/nextVersion.ts';
import { deployNotes } from '../fixtures/testBed/systemCheck.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { expectNothingLost, expectVersion, upgradeMsMax } from '../maintenance/maintainedBed.ts';
import { Laptop } from '../team/laptop.ts';
import { standInForKernelThread } from './kernelThread.ts';

/* Machines of commit 51815f45 store each kind of data that it released. One upgrade is reverted, and the next succeeds. */

const settleMsMax = 180_000;

const bankCompose = `services:
  db: { image: 'postgres:15', environment: { POSTGRES_PASSWORD: pw } }
  client: { image: client, entrypoint: [sleep, infinity], init: true, depends_on: [db] }`;

const serve = "command: 'exec busybox httpd -f -p $PORT'";
const shopFiles = {
  'selfman.yaml': `services: { web: { ${serve}, keep: data, depends_on: [keys] }, keys: { store: redis } }`,
  'package.json': JSON.stringify({ scripts: { postinstall: 'echo >> $npm_config_cache/_cacache/used' } }),
  'index.html': 'open',
};
const sleeperFiles = {
  'selfman.yaml': `services: { web: { ${serve}, instances: 1 } }\nsleep: 5 s`,
  'index.html': 'awake',
};

const sql = (machine: Machine, text: string) =>
  runIn(machine, 'bank', 'client', `echo "${text}" | psql -qAt -v ON_ERROR_STOP=1 postgres://postgres:pw@db`);
const redis = (machine: Machine, words: string) =>
  runIn(machine, 'shop', 'web', `redis-cli --no-auth-warning -u $KEYS_URL ${words}`);

/** Adds a private file, writes to all earlier ones, and returns their names. */
const addFile = (machine: Machine, name: number) =>
  runIn(
    machine,
    'shop',
    'web',
    `set -e; mkdir -p data/own; cd data/own; : > ${name}; for f in *; do echo >> $f; done; sync .; echo *`,
  );

beforeAll(standInForKernelThread);

test('the data of commit 51815f45 outlasts a reverted upgrade and a complete one, under load', {
  timeout: 2 * testMsMax,
}, async () => {
  const bed = bedForTest();
  const { first } = bed;
  const registry = await new Registry(bed).start();
  for (const name of ['postgres:15', 'client']) await registry.push(await testImage('postgres'), name);

  await startNpmMirror(bed);
  await bed.startSystem(builtCommit('51815f45'));
  await setUpBackups(bed);
  await deployNotes(bed);
  await deployFiles(first, 'bank', { 'compose.yaml': bankCompose });
  await deployFiles(first, 'shop', shopFiles);
  await deployFiles(first, 'sleeper', sleeperFiles);
  await first.selfman('deploy ./sleeper --env pr-1 --expires 5h');
  const { expiresMs } = await reportOf(first, 'sleeper-pr-1');
  const ci = await Laptop.withToken(bed, 'ci', 'shop');
  registry.stop();

  await sql(first, 'create table notes as select 1 as note');
  await addFile(first, 1);
  await first.selfman('backups now', commandMsMax);
  const backedUpAt = new Date().toISOString();

  // Only the change log has this value.
  await redis(first, 'set price 5');
  await pause(2_000);
  const pricedAt = new Date().toISOString();
  await pause(2_000);
  await redis(first, 'set price 6');

  const kinds = (await first.data()).map(({ app, service }) => `${app}.${service}`);
  expect(kinds).toEqual(expect.arrayContaining(['bank.db', 'shop.web']));
  await eventually(async () => expect((await reportOf(first, 'sleeper')).sleep).toBe('asleep'), settleMsMax);
  await untilCopiesFollow(first);
  const load = new Load(bed, 'notes', { isPatient: true });
  await load.untilMore();

  // Peer a restarts last, so the new peers have all primaries when it fails.
  const beforeStart = "if (process.cwd().endsWith('/a')) throw new Error('a bug')";
  const broken = await packNext(bed.folder, { version: '9.0.0', beforeStart });
  await expect(first.selfman(`upgrade ${broken} --fetch`, upgradeMsMax)).rejects.toThrow(/failed on peer a/);
  await expectVersion(bed, '0.6.0');
  expect(await eventually(() => addFile(first, 2), settleMsMax)).toBe('1 2');

  await first.selfman('status --wait', commandMsMax);
  await first.selfman(`upgrade ${await packNext(bed.folder, { version })} --fetch`, upgradeMsMax);
  await expectVersion(bed, version);
  await eventually(async () => expect((await first.status()).featureLevel).toBe(featureLevel), settleMsMax);
  await expectNothingLost(bed, load);
  expect(load.failures).toEqual([]);

  expect(await addFile(first, 3)).toBe('1 2 3');
  expect(await sql(first, 'select note from notes')).toBe('1');
  expect(await ci.selfman('apps')).toContain('shop');
  expect(await reportOf(first, 'sleeper-pr-1')).toMatchObject({ expiresMs });
  for (const app of ['sleeper', 'sleeper-pr-1']) expect(await first.request(app, '/', undefined, 60_000)).toBe('awake');
  await deployFiles(first, 'shop', { ...shopFiles, 'index.html': 'new' });

  await first.selfman(`backups restore --folder shop.web --at ${backedUpAt}`, commandMsMax);
  expect(await eventually(() => addFile(first, 4), settleMsMax)).toBe('1 4');
  await first.selfman(`backups restore --store shop.keys --at ${pricedAt}`, commandMsMax);
  expect(await eventually(() => redis(first, 'get price'), settleMsMax)).toBe('5');
});
