import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { fetchJson } from './httpClient.ts';

test('a read that has timed out is repeated with more patience', async () => {
  let requests = 0;
  const server = createServer((_request, response) => {
    if (++requests > 1) response.end('{"peers":[],"cells":[],"troubles":[]}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());

  const flags = { http: `127.0.0.1:${server.address().port}`, data: 'no such folder' };
  expect(await fetchJson('/apps', flags)).toMatchObject({ peers: [] });
});
