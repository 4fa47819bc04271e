import { mkdirSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import { outcomeOf, Processes } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const wait = { timeout: 30_000, interval: 100 };
let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(1, ['--ingress', '127.0.0.1:0']);
});

afterAll(() => processes?.stop());

async function selfman(...words: string[]) {
  const outcome = await outcomeOf(process.execPath, [program, ...words, '--data', processes.peers[0].data]);
  return { code: outcome.code, output: outcome.out + outcome.errors };
}

/** Deploys a page with the name of the application. */
function deploy(name: string, settings: string, page = name) {
  const folder = join(processes.folder, name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'index.html'), page);
  writeFileSync(join(folder, 'selfman.yaml'), `services: { web: { static: ., instances: 1, ${settings} } }`);

  return selfman('deploy', folder);
}

async function open(path: string, headers: Record<string, string>): Promise<IncomingMessage> {
  const apps: AppReport[] = await (await fetch(`http://${processes.peers[0].http}/apps`)).json();
  const url = `http://${apps[0].ingresses[0].address}${path}`;

  return new Promise((resolve, reject) => get(url, { headers }, resolve).on('error', reject));
}

async function visit(path: string): Promise<string> {
  return text(await open(path, { host: 'example.org' }));
}

test('a domain has one owner, which gives a path and then the whole domain away', async () => {
  const domain = 'domains: [example.org]';
  expect(await deploy('shop', domain)).toMatchObject({ code: 0 });

  const refusal = { code: 1, output: expect.stringContaining('example.org belongs to the application shop') };
  expect(await deploy('preview', domain)).toEqual(refusal);
  expect(await visit('/')).toBe('shop');

  await selfman('domains', 'transfer', 'example.org/blog', 'mistyped');
  const given = await selfman('domains', 'transfer', 'example.org/blog', 'blog');
  expect((await selfman('apps')).output).not.toContain('mistyped');
  expect(given.output).toBe('example.org/blog belongs to blog, but shop serves it until blog is live with it.\n');
  expect(await deploy('blog', `${domain}, path: /blog`)).toMatchObject({ code: 0 });
  expect([await visit('/'), await visit('/blog/')]).toEqual(['shop', 'blog']);

  await selfman('domains', 'transfer', 'example.org', 'preview');
  expect(await visit('/')).toBe('shop');
  await deploy('preview', domain);
  expect([await visit('/'), await visit('/blog/')]).toEqual(['preview', 'blog']);
  expect((await selfman('domains')).output).toMatch(/^example.org +preview\nexample.org\/blog +blog$/m);

  const conflict = 'shop gets no requests for example.org, which belongs to preview';
  await expect.poll(async () => (await selfman('status')).output, wait).toContain(conflict);
  expect(await selfman('rollback', 'shop', '--to', '1')).toEqual({
    code: 0,
    output: expect.stringContaining(conflict),
  });
  expect(await visit('/')).toBe('preview');

  await selfman('apps', 'remove', 'preview');
  await expect.poll(() => visit('/'), wait).toBe('shop');
});

test.each([
  ['other.example.org', 'shop', 'has no owner'],
  ['https://example.org', 'shop', 'invalid address'],
  ['example.org', 'No Name', 'Invalid name'],
])('a transfer of %s to %s is refused', async (address, app, reason) => {
  const { code, output } = await selfman('domains', 'transfer', address, app);

  expect(output).toContain(reason);
  expect(code).not.toBe(0);
});

test('a site is compressed, unless its file turns that off', async () => {
  const page = '<p>A line of the page.</p>'.repeat(200);
  const headers = async () => (await open('/', { host: 'pages.localhost', 'accept-encoding': 'br' })).resume().headers;

  await deploy('pages', '', page);
  await expect.poll(headers, wait).toMatchObject({ 'content-encoding': 'br', 'x-request-id': expect.any(String) });

  await deploy('pages', 'compress: false', page);
  await expect.poll(headers, wait).toMatchObject({ 'content-length': `${page.length}` });
});
