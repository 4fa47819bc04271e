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

  expect(await selfman('domains remove a.example.org shop')).toContain('no longer serves a.example.org');
  await expect(visit(bed.first, 'http://a.example.org/')).rejects.toThrow('404');
  expect(await selfman('rollback shop')).toContain('v4 is live');

  expect(await deploy('--forget-domains --domain c.example.org')).toContain(
    'no longer serves a.example.org, b.example.org',
  );
  expect(await selfman('apps remove shop')).toContain('no longer serves c.example.org');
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
