import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import { reportOf, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { bundledProgram } from '../fixtures/testBed/bundledProgram.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { OutsideServer } from './outsideServer.ts';
import { outputOf, setPolicy, untilRehearsalsAreGone } from './updatedSystem.ts';

vi.setConfig({ testTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });
const server = await bundledProgram(join(import.meta.dirname, 'probe/server.ts'));
const selfman = (words) => outputOf(bed.first, words);
const psql = async (text) => (await bed.first.selfman(`run shop -- psql -Atc '${text}'`)).trim();
let outside: OutsideServer;
let targets: string[];

function deploy(options, { fault = 'none', migration = 'select 1', more = '' } = {}) {
  const appFile = `services:
  web:
    command: node server.mjs
    instances: 2
    depends_on: [db, cache]
    environment: { TARGETS: "${targets.join(' ')}", FAULT: "${fault}" }
    ${more}
  db: { store: postgres }
  cache: { store: redis }
release: node server.mjs once && psql -Atc "${migration}"
jobs:
  mail: { command: node server.mjs once, schedule: "* * * * *" }`;
  writeFiles(join(bed.first.home, 'shop'), { 'selfman.yaml': appFile, 'server.mjs': server });

  return selfman(`deploy ./shop ${options}`);
}

beforeAll(async () => {
  await bed.startSystem();
  outside = await OutsideServer.start(bed);
  await setPolicy(bed, '');

  targets = [`${outside.host}:${outside.mailPort}`];
  await deploy('', { migration: 'create table orders as select generate_series(1, 3) as id' });

  // The database and the store of production, and the ingress.
  const urls = await bed.first.selfman(`run shop -- 'echo $DATABASE_URL $REDIS_URL'`);
  targets.push(
    ...urls
      .trim()
      .split(' ')
      .map((url) => new URL(url).host),
    '127.0.0.1:80',
  );
  await deploy('');

  await bed.first.selfman('backups now', commandMsMax);
  await bed.first.request('shop', '/orders/17?secret=abc');
}, testMsMax);

test('UPDATE-1: a release and its command get the data of production, and reach nothing else', async () => {
  expect(await bed.first.selfman('logs shop.web')).toContain(`reached: ${targets.join(' ')}`);

  const output = await deploy('--rehearse', { migration: 'delete from orders' });

  expect(output).toMatch(
    /prepare@v3 \| \S+ DELETE 3.*The rehearsal has passed.* 2 pages reply as before.*Nothing was deployed/s,
  );
  for (const line of ['reached: nothing', 'datagram: false', 'own store: true'])
    expect(output.match(new RegExp(`Z ${line}`, 'g')), line).toHaveLength(2);

  expect(outside.mails.filter((mail) => !mail.startsWith('shop '))).toEqual([]);
  expect(await psql('select count(*) from orders')).toBe('3');
  expect((await reportOf(bed.first, 'shop')).releases).toHaveLength(2);
  await untilRehearsalsAreGone(bed.first);
});

test('a broken page fails the rehearsal, whose report has no id and no query', async () => {
  const output = await deploy('--rehearse', { fault: '/orders/17?secret=abc' });

  expect(output).toMatch(/^Failed.*has failed: \/orders\/\* of web gets status 500 in place of 200/s);
});

test('a copy has no address, and goes when its rehearsal is cancelled', async () => {
  const rehearsal = deploy('--rehearse', { migration: 'select pg_sleep(600)' });
  const { id } = await eventually(async () => {
    const found = JSON.parse(await bed.first.selfman('operations --json')).find(({ kind }) => kind === 'rehearsal');
    expect(found.step).toBe('tries the new release');
    return found;
  }, 180_000);

  await expect(bed.first.request(`rehearsal-${id}`, '/')).rejects.toThrow('There is no application');
  expect(await selfman('health')).not.toContain('rehearsal-');
  expect(await selfman('points create shop')).toContain('Restore point');

  await selfman(`operations cancel ${id}`);
  expect(await rehearsal).toMatch(/^Failed.*cancelled it/s);
  await untilRehearsalsAreGone(bed.first);
});

test('UPDATE-6: the result is unknown if the live release needs the network, or a process cannot be confined', async () => {
  await deploy('', { fault: 'offline' });
  await bed.first.request('shop', '/rates');
  expect(await deploy('--rehearse')).toMatch(/^Failed.*its result is unknown: the live v3 fails on the copy too/s);

  expect(await deploy('--rehearse', { more: 'isolation: none' })).toMatch(/unknown: web has isolation: none/);
});
