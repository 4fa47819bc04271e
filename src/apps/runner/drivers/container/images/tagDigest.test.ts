import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseReference } from './imageReference.ts';
import { digestOfTag, reachesRegistriesDirectly } from './tagDigest.ts';

/** Like Docker Hub, it wants a token also for a public image. */
async function startRegistry() {
  const requests = [];
  const server = createServer(({ method, url, headers }, response) => {
    requests.push(`${method} ${url}`);
    const challenge = `Bearer realm="http://${headers.host}/token",service="hub"`;

    if (url.startsWith('/token')) response.write('{"token":"public"}');
    else if (headers.authorization !== 'Bearer public') response.writeHead(401, { 'www-authenticate': challenge });
    else response.writeHead(url.endsWith('/1') ? 200 : 429, { 'docker-content-digest': 'sha256:1' });
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());

  return { requests, address: `127.0.0.1:${server.address().port}` };
}

test('the digest of a tag costs no download of its manifest', async () => {
  const { requests, address } = await startRegistry();

  expect(await digestOfTag(parseReference(`${address}/team/shop:1`))).toBe('sha256:1');
  expect(requests).toEqual([
    'HEAD /v2/team/shop/manifests/1',
    'GET /token?service=hub&scope=repository%3Ateam%2Fshop%3Apull',
    'HEAD /v2/team/shop/manifests/1',
  ]);
  expect(await digestOfTag(parseReference(`${address}/team/shop:2`))).toBeUndefined();
});

test('a machine with a proxy or a mirror asks no registry directly', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-registries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'registries.conf'), '# [[registry]]\n');

  expect(reachesRegistriesDirectly({}, [folder])).toBe(true);
  expect(reachesRegistriesDirectly({ https_proxy: 'http://example.org' }, [folder])).toBe(false);

  mkdirSync(join(folder, 'registries.conf.d'));
  writeFileSync(join(folder, 'registries.conf.d/mirror.conf'), '[[registry]]\n');
  expect(reachesRegistriesDirectly({}, [folder])).toBe(false);
});
