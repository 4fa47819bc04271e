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

/* Machines of a released commit store each kind of its data. One upgrade is reverted, and the next succeeds. */

const settleMsMax = 180_000;
const releases = [
  { commit: '51815f45', released: '0.6.0', hasPoints: false },
  { commit: 'ed91591d3', released: '0.7.0', hasPoints: true },
];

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
/** It relies on former defaults: two instances, each name that begins like it, and all local ports. */
const siteFiles = {
  'selfman.yaml': `services: { web: { ${serve} } }`,
  'index.html': 'site',
};
const localPage = 'busybox wget -qO- http://127.0.0.1:2500/';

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

const siteAt = (machine: Machine, host: string) =>
  machine.clients.run(`curl --silent -H 'Host: ${host}' http://${machine.host}/`);

/** The migration keeps what the site uses, and its next deployment has what its file says. */
async function expectFormerDefaults(machine: Machine): Promise<void> {
  const readyCount = async () =>
    (await reportOf(machine, 'site')).instances.filter(({ state }) => state === 'ready').length;

  await eventually(async () => expect((await reportOf(machine, 'site')).inheritedNames).toEqual(['site.used.test']));
  await eventually(async () => expect(await siteAt(machine, 'site.unused.test')).toContain('no application'));
  expect(await siteAt(machine, 'site.used.test')).toBe('site');
  expect(await runIn(machine, 'site', 'web', localPage)).toBe('site');
  expect(await readyCount()).toBe(2);
  await eventually(async () => {
    const { conditions } = (await machine.status()).health;
    expect(conditions.map(({ id }) => id)).toEqual(expect.arrayContaining(['inherited-name/site', 'local-ports/site']));
  });

  const output = await deployFiles(machine, 'site', { ...siteFiles, 'index.html': 'new' }, '2>&1');
  expect(output).toContain('no longer serves site.used.test');
  expect(output).toContain('from 2 instances to 1');
  expect(await siteAt(machine, 'site.used.test')).toContain('no application');
  await expect(runIn(machine, 'site', 'web', localPage)).rejects.toThrow("can't connect");
}

beforeAll(standInForKernelThread);

test.for(releases)(
  'the data of commit $commit outlasts a reverted upgrade and a complete one, under load',
  {
    timeout: 2 * testMsMax,
  },
  async ({ commit, released, hasPoints }) => {
    const bed = bedForTest();
    const { first } = bed;
    const registry = await new Registry(bed).start();
    for (const name of ['postgres:15', 'client']) await registry.push(await testImage('postgres'), name);

    await startNpmMirror(bed);
    await bed.startSystem(builtCommit(commit));
    await setUpBackups(bed);
    await deployNotes(bed);
    await deployFiles(first, 'bank', { 'compose.yaml': bankCompose });
    await deployFiles(first, 'shop', shopFiles);
    await deployFiles(first, 'sleeper', sleeperFiles);
    await first.selfman('deploy ./sleeper --env pr-1 --expires 5h');
    const { expiresMs } = await reportOf(first, 'sleeper-pr-1');
    const ci = await Laptop.withToken(bed, 'ci', 'shop');
    registry.stop();

    await deployFiles(first, 'site', siteFiles);
    for (const machine of bed.machines)
      await machine.run(`busybox httpd -p 127.0.0.1:2500 -h ${first.home}/site > /dev/null 2>&1`);
    expect(await siteAt(bed.machine('b'), 'site.used.test')).toBe('site');

    await sql(first, 'create table notes as select 1 as note');
    await addFile(first, 1);
    await first.selfman('backups now', commandMsMax);
    const backedUpAt = new Date().toISOString();
    if (hasPoints) await first.selfman('points create bank', commandMsMax);
    await sql(first, 'insert into notes values (2)');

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
    await expectVersion(bed, released);
    expect(await eventually(() => addFile(first, 2), settleMsMax)).toBe('1 2');

    await first.selfman('status --wait', commandMsMax);
    await first.selfman(`upgrade ${await packNext(bed.folder, { version })} --fetch`, upgradeMsMax);
    await expectVersion(bed, version);
    await eventually(async () => expect((await first.status()).featureLevel).toBe(featureLevel), settleMsMax);
    await expectNothingLost(bed, load);
    expect(load.failures).toEqual([]);

    expect(await addFile(first, 3)).toBe('1 2 3');
    expect(await sql(first, 'select note from notes')).toBe('1\n2');
    await expectFormerDefaults(first);
    expect(await ci.selfman('apps')).toContain('shop');
    expect(await reportOf(first, 'sleeper-pr-1')).toMatchObject({ expiresMs });
    for (const app of ['sleeper', 'sleeper-pr-1'])
      expect(await first.request(app, '/', undefined, 60_000)).toBe('awake');
    await deployFiles(first, 'shop', { ...shopFiles, 'index.html': 'new' });

    await first.selfman(`backups restore --folder shop.web --at ${backedUpAt}`, commandMsMax);
    expect(await eventually(() => addFile(first, 4), settleMsMax)).toBe('1 4');
    await first.selfman(`backups restore --store shop.keys --at ${pricedAt}`, commandMsMax);
    expect(await eventually(() => redis(first, 'get price'), settleMsMax)).toBe('5');

    if (hasPoints) {
      await first.selfman('apps restore bank --point p1', commandMsMax);
      expect(await sql(first, 'select note from notes')).toBe('1');
    }
  },
);
