import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { AppLogs } from './appLogs.ts';

test('a user without the permission gets the refusal, not an empty log', async () => {
  const refusal = 'User shop may not do this: it needs the role operate.';
  const server = createServer(({ url, headers }, response) => {
    if (url === '/status')
      response.end(
        JSON.stringify({
          self: { name: 'a' },
          peers: [{ name: 'a', version: '0.5.0', status: 'alive', http: headers.host }],
        }),
      );
    else response.writeHead(403).end(`${refusal}\n`);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const flags = { http: `127.0.0.1:${(server.address() as AddressInfo).port}`, data: '/no such folder' };
  const logs = new AppLogs('shop', undefined, { lines: 5, sinceMs: 0 }, flags);
  await expect(logs.poll(() => undefined)).rejects.toThrow(refusal);
});
