/** Previews with the data of production, deployed by CI. */
import { expect, test, vi } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { reportOf, shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { startWorld } from '../manual/tutorialWorld.ts';
import { Laptop } from './laptop.ts';

vi.setConfig({ testTimeout: 2 * testMsMax });

const files = {
  'shop/compose.yaml': `services:
  web:
    image: busybox
    ports: ['8080:80']
    environment: { WORD: $WORD }
    volumes: [files:/data]
    stop_grace_period: 1s
    x-selfman: { domains: [shop.example.org] }
  db:
    image: pgvector/pgvector:pg17
    environment: { POSTGRES_PASSWORD: $PASSWORD }
    volumes: [data:/var/lib/postgresql/data]`,
  'shop/.env': 'WORD=production\nPASSWORD=top',
  'shop/.env.pr': 'WORD=preview\nPASSWORD=other',
  'mailer/selfman.yaml': `services:
  web: { command: 'exec busybox httpd -f -p $PORT', instances: 1, depends_on: [cache] }
  cache: { store: redis }
jobs:
  send: { command: 'true', schedule: '* * * * *' }`,
  'mailer/index.html': '',
};

test('a preview starts from the last backup, and leaves nothing when it expires', async () => {
  const bed = bedForTest();
  const { first } = bed;
  const world = await startWorld(bed);
  for (const machine of bed.machines) {
    machine.ingressPorts = [80, 443];
    machine.variables = { NODE_EXTRA_CA_CERTS: world.authorityFile };
  }

  await startWithImages(bed, { busybox: 'busybox', 'pgvector/pgvector:pg17': 'pgvector' });
  await setUpBackups(bed);
  await Laptop.openSystem(bed, `domain: apps.example.org\nbackup: { repository: ${bed.folder}/repository }`);
  await first.selfman(`certificate request --email you@example.org --directory ${world.directory}`);

  const ci = await Laptop.withToken(bed, 'ci', 'shop*,mailer*');
  const sql = async (app: string, statement: string) =>
    (await ci.selfman(`exec ${app}.db psql -XqAtc ${shellWord(statement)} < /dev/null`)).trim();
  const certified = async () => JSON.parse(await first.selfman('certificate list --json')).map(({ domain }) => domain);
  writeFiles(bed.clients.home, files);

  await Promise.all(['shop', 'mailer'].map((app) => ci.selfman(`deploy ./${app}`)));
  await sql('shop', "create table notes as select 'saved' as note; create role clerk login password 'secret'");
  await shellOf(first, 'shop', 'echo saved > /data/note; sync');
  await first.selfman('backups now', commandMsMax);

  const limited = await Laptop.withToken(bed, 'previews', 'shop-pr-*');
  const preview = 'deploy ./shop --env pr-1 --data-from shop --expires';
  await expect(limited.selfman(`${preview} 1h`)).rejects.toThrow('only for shop-pr-*');
  await expect(ci.selfman('deploy ./shop --expires 1h')).rejects.toThrow('is no preview');

  console.log(await ci.selfman(`${preview} 1h`));
  expect(await shellOf(first, 'shop-pr-1', 'cat /data/note; echo $WORD')).toBe('saved\npreview');
  expect(await sql('shop-pr-1', 'select note from notes')).toBe('saved');
  expect(await sql('shop-pr-1', "select rolpassword is null from pg_authid where rolname = 'clerk'")).toBe('t');
  await expect(ci.selfman('run shop-pr-1.db "PGPASSWORD=top psql -c select" < /dev/null')).rejects.toThrow('password');
  expect((await reportOf(first, 'shop-pr-1')).services[0]).toMatchObject({ domains: ['shop-pr-1.apps.example.org'] });
  await eventually(async () => expect(await certified()).toContain('shop-pr-1.apps.example.org'), commandMsMax);

  // The next push keeps the data of the preview.
  await sql('shop-pr-1', "update notes set note = 'changed'");
  await ci.selfman(`${preview} 1h`);
  expect(await sql('shop-pr-1', 'select note from notes')).toBe('changed');

  console.log(await ci.selfman('deploy ./mailer --env pr-1 --data-from mailer --expires 1h'));
  const { child, url } = await ci.proxy('mailer-pr-1.cache');
  await bed.clients.run(`redis-cli --no-auth-warning -u ${url} rpush queue job`);
  child.kill();

  const keys = () => first.selfman("redis KEYS 'selfman:store:mailer-pr-1.*'");
  const lastRunOf = async (app: string) => (await reportOf(first, app)).runs.at(-1)?.atMs;
  const copiedMs = Date.now();
  expect(await keys()).toContain('queue');
  await first.selfman('backups now', commandMsMax);
  await eventually(async () => expect(await lastRunOf('mailer')).toBeGreaterThan(copiedMs), commandMsMax);
  expect(await lastRunOf('mailer-pr-1')).toBeUndefined();

  await ci.selfman('apps remove mailer-pr-1');
  await ci.selfman(`${preview} 20s`);

  await eventually(async () => {
    const state = [await first.selfman('apps --json'), await first.selfman('apps data --json'), await keys()];
    const stored = await Promise.all(bed.machines.map((machine) => machine.run('find a/stores -maxdepth 2')));
    const reports = [await first.selfman('backups'), await first.selfman('status'), await certified()];

    expect([...state, ...stored, ...reports].join('\n')).not.toContain('pr-1');
  }, commandMsMax);

  expect(await sql('shop', 'select note from notes')).toBe('saved');
  expect(await shellOf(first, 'shop', 'cat /data/note; echo $WORD')).toBe('saved\nproduction');
  expect(await certified()).toContain('shop.example.org');
});
