import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createServer, get, type IncomingHttpHeaders, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Compressor } from '../../ingress/compression/compressor.ts';
import { Site } from './site.ts';

let folder: string;
let release: string;
let site: Site;
let server: Server;
let address: string;
const place = { files: 'a1', folder: 'public', path: '/site', fallback: 'index.html' };

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-site-'));
  release = join(folder, 'release');
  mkdirSync(join(release, 'public/docs'), { recursive: true });
  writeFileSync(join(folder, 'deploy-key.txt'), 'secret');
  writeFileSync(join(release, 'shared.txt'), 'shared');
  writeFileSync(join(release, 'public/index.html'), 'home');
  writeFileSync(join(release, 'public/docs/index.html'), 'docs');
  writeFileSync(join(release, 'public/digits.txt'), '0123456789');
  site = await Site.open(release, place);
  server = createServer((request, response) => void site.serve(request, response, new Compressor())).listen(
    0,
    '127.0.0.1',
  );
  await new Promise((resolve) => server.once('listening', resolve));
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/site`;
});

afterEach(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true });
});

async function ask(path: string, headers: Record<string, string> = {}): Promise<string> {
  const response = await fetch(address + path, { headers });
  return `${response.status} ${await response.text()}`;
}

/** Returns a response as it is sent, without decompressing it. */
function rawResponse(path: string, headers: Record<string, string>, method: string) {
  return new Promise<{ headers: IncomingHttpHeaders; body: Buffer }>((resolve, reject) => {
    const outgoing = request(address + path, { headers, method }, async (response) => {
      resolve({ headers: response.headers, body: Buffer.concat(await response.toArray()) });
    });
    outgoing.on('error', reject).end();
  });
}

test('a browser finds pages, and pages that only the application knows', async () => {
  const responses = await Promise.all(
    ['', '/', '/docs', '/docs/', '/docs/index', '/cart/7', '/missing.png'].map((path) => ask(path)),
  );
  expect(responses).toEqual([
    ...['200 home', '200 home', '200 docs', '200 docs', '200 docs', '200 home', '404 There is no such page.\n'],
  ]);
  const { headers } = await fetch(`${address}/digits.txt`);
  expect(headers.get('content-type')).toBe('text/plain; charset=utf-8');
  expect(await ask('/digits.txt', { 'if-none-match': headers.get('etag')! })).toBe('304 ');
});

test('a browser gets the page of a new release, and keeps that of the same one, from whatever peer', async () => {
  const etagIn = async (place: string, files: string, text: string): Promise<string> => {
    const page = join(place, 'public/index.html');
    writeFileSync(page, text);
    // The files of all releases have this time.
    utimesSync(page, 0, 0);
    site = await Site.open(place, { files, folder: 'public', path: '/site', fallback: '' });
    const { headers } = await fetch(`${address}/`);
    expect([headers.get('last-modified'), headers.get('cache-control')]).toEqual([null, 'no-cache']);
    return headers.get('etag')!;
  };
  const old = await etagIn(release, 'a1', 'old page');
  const other = join(folder, 'other');
  renameSync(release, other);
  expect(await etagIn(other, 'a1', 'old page')).toBe(old);
  expect(await ask('/', { 'if-none-match': `W/${old}` })).toBe('304 ');
  await etagIn(other, 'b2', 'new page');
  expect(await ask('/', { 'if-none-match': old })).toBe('200 new page');
});

test('a client gets the requested range, and the whole file if the range is invalid', async () => {
  const part = (range: string): Promise<string> => ask('/digits.txt', { range });
  expect(await part('bytes=2-4')).toBe('206 234');
  expect(await part('bytes=7-')).toBe('206 789');
  expect(await part('bytes=-2')).toBe('206 89');
  expect(await part('bytes=8-99')).toBe('206 89');
  expect(await part('bytes=10-')).toBe('416 ');
  for (const range of ['bytes=5-2', 'bytes=-', 'bytes=1-2,4-5', 'lines=1-2'])
    expect(await part(range)).toBe('200 0123456789');
});

test('a client that can read it gets texts compressed, and keeps them until they change', async () => {
  const text = 'body { margin: 0 }\n'.repeat(1_000);
  writeFileSync(join(release, 'public/site.css'), text);
  writeFileSync(join(release, 'public/photo.jpg'), text);
  const told = async (path: string, accepted: string, method = 'GET'): Promise<readonly unknown[]> => {
    const { headers, ...response } = await rawResponse(path, { 'accept-encoding': accepted }, method);
    return [headers['content-encoding'], headers['content-length'], response.body.length < 1_000];
  };
  expect(await told('/site.css', 'br, gzip;q=0.5')).toEqual(['br', undefined, true]);
  expect(await told('/site.css', 'zstd, gzip;q=0')).toEqual([undefined, `${text.length}`, false]);
  expect(await told('/site.css', 'gzip', 'HEAD')).toEqual([undefined, `${text.length}`, true]);
  expect(await told('/photo.jpg', 'gzip')).toEqual([undefined, `${text.length}`, false]);
  const { headers } = await fetch(`${address}/site.css`);
  expect(await ask('/site.css')).toBe(`200 ${text}`);
  // A client that continues a download would add bytes of the file to compressed ones.
  const accepted = async (encoding: string): Promise<unknown> =>
    (await rawResponse('/site.css', { 'accept-encoding': encoding }, 'GET')).headers['accept-ranges'];
  expect([await accepted('gzip'), await accepted('identity')]).toEqual([undefined, 'bytes']);
  expect([headers.get('vary'), await ask('/site.css', { 'if-none-match': headers.get('etag')! })]).toEqual([
    ...['accept-encoding', '304 '],
  ]);
});

test('the page of a folder is at a path with a slash, so that its links lead to the files beside it', async () => {
  const locationOf = async (path: string): Promise<string | null> =>
    (await fetch(address + path, { redirect: 'manual' })).headers.get('location');
  expect(await Promise.all(['', '/docs', '/docs?a=/b?c', '/docs/', '/docs/index', '/cart/7'].map(locationOf))).toEqual([
    ...['./site/', './docs/', './docs/?a=/b?c', null, null, null],
  ]);
  expect((await fetch(`${address}/docs?a=/b`)).url).toBe(`${address}/docs/?a=/b`);
});

test('a site can have its own 404 page', async () => {
  writeFileSync(join(release, 'public/404.html'), '<p>lost');
  const response = await fetch(`${address}/missing.png`);
  expect([response.status, response.headers.get('content-type'), await response.text()]).toEqual([
    ...[404, 'text/html; charset=utf-8', '<p>lost'],
  ]);
  expect(await ask('/.env')).toBe('404 <p>lost');
  expect((await fetch(`${address}/missing.png`, { method: 'HEAD' })).status).toBe(404);
});

test('a release that is served as a whole hides its build and run settings', async () => {
  const own = ['selfman.yaml', 'selfman.yml', 'package.json', 'package-lock.json', 'Procfile', '.npmrc'];
  for (const name of [...own, 'public/package.json']) writeFileSync(join(release, name), 'settings');
  site = await Site.open(release, { ...place, folder: '.', fallback: '' });
  for (const name of own) expect(await ask(`/${name}`)).toBe('404 There is no such page.\n');
  expect([await ask('/shared.txt'), await ask('/public/package.json')]).toEqual(['200 shared', '200 settings']);
});

test('a site serves no credential, and nothing that is meant for a server (SITE-1)', async () => {
  const key = `-----BEGIN PRIVATE KEY-----\n${'A'.repeat(64)}\n-----END PRIVATE KEY-----\n`;
  const unserved = {
    'compose.yaml': 'services: {}',
    'Dockerfile.prod': 'FROM a',
    'contact.php': '<?php',
    'Contact.PHP.bak': '<?php',
    'prod.env': 'A=1',
    'tls.pem': key,
    'notes.txt': '{ "format": "selfman recovery 1" }',
    'system.yml': 'alerts:\n  slack: https://example.org/secret',
  };
  const served = { 'ca.pem': '-----BEGIN CERTIFICATE-----', 'keys.html': key, 'install.py': '', 'dockerfile.png': '' };
  for (const [name, text] of Object.entries({ ...unserved, ...served }))
    writeFileSync(join(release, 'public', name), text);
  writeFileSync(join(release, 'app.py'), '');
  symlinkSync('../app.py', join(release, 'public/source.txt'));
  symlinkSync('tls.pem', join(release, 'public/key.html'));

  for (const name of [...Object.keys(unserved), 'source.txt', 'key.html'])
    expect(await ask(`/${name}`), name).toMatch(/^404 /);
  for (const name of Object.keys(served)) expect(await ask(`/${name}`), name).toMatch(/^200 /);

  site = await Site.open(release, { ...place, folder: '.', fallback: '' });
  expect(await ask('/app.py')).toMatch(/^404 /);
});

test('a file that has disappeared is missing, and the others are served', async () => {
  rmSync(join(release, 'public/digits.txt'));
  expect(await ask('/digits.txt')).toBe('404 There is no such page.\n');
  expect(await ask('/docs')).toBe('200 docs');
});

test('nothing outside the release is served, whatever links and paths say', async () => {
  symlinkSync('../../deploy-key.txt', join(release, 'public/key.txt'));
  symlinkSync('../..', join(release, 'public/up'));
  symlinkSync('../shared.txt', join(release, 'public/shared.txt'));
  const paths = ['/key.txt', '/up/deploy-key.txt', '/..%2f..%2fdeploy-key.txt', '/%2e%2e/%2e%2e/deploy-key.txt'];
  for (const path of paths) expect(await ask(path)).toBe('404 There is no such page.\n');
  expect(await ask('/shared.txt')).toBe('200 shared');
  for (const outside of ['..', '../..', 'public/up'])
    await expect(Site.open(release, { ...place, folder: outside })).rejects.toThrow('has no folder');
});

test('a download that is aborted leaves no file open', async () => {
  const large = join(release, 'public/large.bin');
  writeFileSync(large, Buffer.alloc(32 * 1024 * 1024));
  const isOpen = (): boolean =>
    readdirSync('/proc/self/fd').some((fd) => {
      try {
        return readlinkSync(`/proc/self/fd/${fd}`) === large;
      } catch {
        return false;
      }
    });
  await new Promise<void>((resolve) => {
    const request = get(`${address}/large.bin`, (response) => {
      response.once('data', () => {
        expect(isOpen()).toBe(true);
        request.destroy();
        resolve();
      });
    });
    request.on('error', () => undefined);
  });
  await expect.poll(isOpen).toBe(false);
});

test('a download resumes if the file is the same, and a page takes no other method than those that read', async () => {
  const etag = (await fetch(`${address}/digits.txt`)).headers.get('etag')!;
  const resume = (known: string) => ask('/digits.txt', { range: 'bytes=7-', 'if-range': known });
  expect([await resume(etag), await resume(`W/${etag}`)]).toEqual(['206 789', '200 0123456789']);
  expect(await ask('/digits.txt', { 'if-match': '"other"' })).toBe('412 ');
  const posted = await fetch(`${address}/docs/`, { method: 'POST', body: 'form' });
  expect([posted.status, posted.headers.get('allow')]).toEqual([405, 'GET, HEAD, OPTIONS']);
});

test.each([
  ['talk.vtt', 'text/vtt; charset=utf-8'],
  ['talk.m4a', 'audio/mp4'],
  ['talk.png', 'image/png'],
])('%s is sent as %s', async (name, type) => {
  writeFileSync(join(release, 'public', name), 'x');
  expect((await rawResponse(`/${name}`, {}, 'GET')).headers['content-type']).toBe(type);
});
