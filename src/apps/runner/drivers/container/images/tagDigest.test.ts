import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { parseReference } from './imageReference.ts';
import { digestOfTag } from './tagDigest.ts';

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

test('a private registry gets the login', async () => {
  const login = `Basic ${Buffer.from('ann:secret').toString('base64')}`;
  const server = createServer(({ headers }, response) => {
    if (headers.authorization === login) response.writeHead(200, { 'docker-content-digest': 'sha256:1' }).end();
    else response.writeHead(401, { 'www-authenticate': 'Basic realm="team"' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const reference = parseReference(`127.0.0.1:${server.address().port}/shop:1`);

  expect(await digestOfTag(reference, 'ann:secret')).toBe('sha256:1');
  expect(await digestOfTag(reference)).toBeUndefined();
});
