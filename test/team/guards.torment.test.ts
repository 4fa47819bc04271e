import { beforeAll, expect, test, vi } from 'vitest';
import { visit } from '../fixtures/containers/https.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: testMsMax });

const server = {
  'server.js':
    "require('http').createServer((_, response) => response.end(process.env.KEY ?? 'none')).listen(process.env.PORT);",
};
const fileWith = (settings: string) => ({
  'selfman.yaml': `services: { web: { command: node server.js, ${settings} } }`,
});

const bed = bedForFile({ machines: 1 });

const selfman = (words: string) => bed.first.selfman(words, commandMsMax);

beforeAll(async () => {
  await bed.startSystem();
}, testMsMax);

test('DOMAIN-4: domains add up, each loss is named, and a rollback skips a rejected release', async () => {
  const deploy = (options: string) => deployFiles(bed.first, 'shop', { ...server, ...fileWith('keep: data') }, options);

  await deploy('--domain a.example.org');
  await deploy('--domain b.example.org');
  await selfman('domains add c.example.org shop');
  expect(await deploy('')).not.toContain('no longer serves');
  for (const label of 'abc')
    await eventually(async () => expect(await visit(bed.first, `http://${label}.example.org/`)).toBe('none'));

  await selfman('domains add d.example.org shop');
  expect(await selfman('rollback shop')).toMatch(/no longer serves d.example.org.*v4 is live/s);

  await expect(selfman('domains remove a.example.org/admin shop')).rejects.toThrow('only the host name');
  expect(await selfman('domains remove a.example.org shop')).toContain('no longer serves a.example.org');
  await expect(visit(bed.first, 'http://a.example.org/')).rejects.toThrow('404');
  expect(await selfman('rollback shop')).toContain('v4 is live');

  expect(await deploy('--forget-domains --domain c.example.org')).toContain(
    'no longer serves a.example.org, b.example.org',
  );
  expect(await selfman('apps remove shop')).toContain('no longer serves c.example.org');
});

test('UNDO-2: a removed application comes back whole, by one command or by its next deployment', async () => {
  const files = { ...server, ...fileWith('keep: data, secrets: [KEY]') };
  const expectServed = () =>
    eventually(async () => expect(await visit(bed.first, 'http://away.example.org/')).toBe('42'));

  await bed.first.run('printf 42 > key');
  await selfman('secrets set gone KEY < key');
  await deployFiles(bed.first, 'gone', files, '--domain away.example.org');
  await selfman('run gone.web -- touch data/upload < /dev/null');

  for (const _ of ['first', 'again']) expect(await selfman('apps remove gone')).toContain('selfman apps restore gone');
  expect(await selfman('apps')).not.toContain('gone');
  expect(await selfman('apps --removed')).toMatch(/^gone +v1 /m);

  expect(await selfman('apps restore gone')).toContain('v1 is live');
  await expectServed();
  expect(await selfman('run gone.web -- ls data < /dev/null')).toContain('upload');

  await selfman('apps remove gone');
  expect(await deployFiles(bed.first, 'gone', files)).toContain('gets its data, secrets and domains');
  await expectServed();

  await selfman('apps remove gone --forget');
  await expect(selfman('apps restore gone')).rejects.toThrow('there is no removed application gone');
});

test('UNDO-1: a rollback revives no secret for later releases, and a secret that breaks the start can be discarded', async () => {
  const files = {
    'server.js': `if (process.env.KEY === 'typo') process.exit(1); ${server['server.js']}`,
    ...fileWith('secrets: [KEY]'),
  };
  const setKey = (value) => bed.first.run(`printf ${value} > key`).then(() => selfman('secrets set halt KEY < key'));

  await setKey('leaked');
  await deployFiles(bed.first, 'halt', files);
  await setKey('new');
  expect(await selfman('rollback halt')).toContain('v1 has other values of KEY');
  expect(await deployFiles(bed.first, 'halt', files)).toContain('changed since v1: KEY');
  expect(await bed.first.request('halt', '/')).toBe('new');

  await expect(setKey('typo')).rejects.toThrow(/taken back.*selfman secrets revert halt KEY/s);
  expect(await selfman('apps halt --releases')).toMatch(/v4 .*never live +KEY/);
  await selfman('secrets revert halt KEY');
  await deployFiles(bed.first, 'halt', files);
  expect(await bed.first.request('halt', '/')).toBe('new');
});

test('a renamed Redis store stops a deployment, and its keys are listed until they are deleted', async () => {
  const deploy = (store, options = '') => {
    const file = `services: { web: { command: node server.js, depends_on: [${store}] }, ${store}: { store: redis } }`;
    return deployFiles(bed.first, 'queue', { ...server, 'selfman.yaml': file }, options);
  };

  await deploy('cache');
  await selfman(`run queue -- sh -c 'redis-cli --no-auth-warning -u $REDIS_URL -n 2 set job 1' < /dev/null`);
  await expect(deploy('redis')).rejects.toThrow('would leave the store queue.cache behind');
  await expect(selfman('apps delete-data queue.cache')).rejects.toThrow('is in use');

  await deploy('redis', '--leave-data');
  expect(await selfman('apps data')).toMatch(/^queue +cache +store +unused/m);
  expect(await selfman('apps delete-data queue.cache')).toContain('The store queue.cache is deleted');
  expect(await selfman('apps data')).not.toContain('queue');
});

test.each([
  ['listed', fileWith('secrets: [KEY]')],
  ['plain', { Procfile: 'web: node server.js' }],
])('a preview of the project %s gets the values of .env.pr', async (app, files) => {
  await deployFiles(bed.first, app, { ...server, ...files, '.env.pr': 'KEY=42' }, '--env pr-1 --expires 1h');

  expect(await bed.first.request(`${app}-pr-1`, '/')).toBe('42');
});

test('files put and get keep an extended attribute and a hard link', async () => {
  await deployFiles(bed.first, 'kept', { ...server, ...fileWith('keep: data') });
  await bed.first.run('sh -ec "mkdir in; echo x > in/one; ln in/one in/two"');
  await bed.first.run('tar --format=posix --pax-option=SCHILY.xattr.user.id:=7 -czf in.tgz -C in .');

  await selfman('files put kept.web - sub < in.tgz');
  await selfman('files get kept.web out sub');

  await bed.first.run('tar --xattrs -cf out.tar -C out one two');
  expect(await bed.first.run('tar --xattrs -tvvf out.tar')).toMatch(/user\.id.*two link to one/s);
});
