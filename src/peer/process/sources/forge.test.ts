/** The answers that only GitHub gives, as its documentation has them. `test/git` has a real Gitea. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { Forge } from './forge.ts';
import { ForgeClient } from './forgeClient.ts';

async function forgeWith(answer) {
  const requests = [];
  const server = createServer(async (request, response) => {
    requests.push({ line: `${request.method} ${request.url}`, headers: request.headers, body: await text(request) });

    const [status, body, headers] = answer(request.url, request.headers);
    response.writeHead(status, headers).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');

  return {
    requests,
    forge: new Forge(new ForgeClient(`http://127.0.0.1:${server.address().port}`, 'word'), ['team', 'shop']),
  };
}

const status = { state: 'success', context: 'selfman/shop', description: 'Deployed as v2', url: undefined };

test('a pull request from a fork, also from a deleted one, is not listed', async () => {
  const pull = (number, repo) => ({
    number,
    title: 'a\u001b[2J',
    head: { ref: 'main', repo },
    base: { ref: 'main', repo: { id: 1 } },
  });
  const { forge } = await forgeWith((url) =>
    url.endsWith('page=1')
      ? [200, [pull(4, { id: 2 }), pull(3, null)], { link: '<elsewhere>; rel="next"' }]
      : [200, [pull(2, { id: 1 })]],
  );

  expect((await forge.listPulls()).value).toEqual([{ number: 2, title: 'a [2J', branch: 'main' }]);
});

test('a status follows a renamed repository as a POST, and its token goes to no other host', async () => {
  const moved = await forgeWith((url) =>
    url.startsWith('/repos/') ? [301, {}, { location: '/repositories/1/statuses/abc' }] : [201, {}],
  );
  expect((await moved.forge.setStatus('abc', status)).ok).toBe(true);
  expect(moved.requests[1]).toMatchObject({
    line: 'POST /repositories/1/statuses/abc',
    body: expect.stringContaining('"state":"success"'),
  });

  const { forge, requests } = await forgeWith(() => [307, {}, { location: 'http://127.0.0.1:1/' }]);
  expect((await forge.setStatus('abc', status)).error).toEqual({ status: 307, text: 'status 307' });
  expect(requests).toMatchObject([
    { headers: { authorization: 'token word', 'user-agent': expect.stringContaining('selfman') } },
  ]);
});

test('a rate limit and a login page are failures, and no empty list', async () => {
  const limited = await forgeWith(() => [403, { message: 'API rate limit exceeded' }]);
  const page = await forgeWith(() => [200, 'Sign in']);

  expect((await limited.forge.listPulls()).error.text).toBe('status 403: API rate limit exceeded');
  expect((await page.forge.listPulls()).ok).toBe(false);

  expect((await limited.forge.setStatus('abc', status)).ok).toBe(false);
  expect(limited.requests).toHaveLength(1);
});

test('a list that has not changed costs no request of the limit', async () => {
  const side = { ref: 'red', repo: { id: 1 } };
  const { forge, requests } = await forgeWith((_url, headers) =>
    headers['if-none-match'] === 'W/"1"'
      ? [304]
      : [200, [{ number: 2, title: 'Red', head: side, base: side }], { etag: 'W/"1"' }],
  );

  for (let i = 0; i < 2; i++)
    expect((await forge.listPulls()).value).toEqual([{ number: 2, title: 'Red', branch: 'red' }]);
  expect(requests[1].headers['if-none-match']).toBe('W/"1"');
});

test('a deleted comment is written again', async () => {
  const { forge } = await forgeWith((url) => (url.endsWith('/issues/2/comments') ? [201, { id: 8 }] : [404, {}]));

  expect((await forge.setComment(2, 7, 'text')).value).toBe(8);
});
