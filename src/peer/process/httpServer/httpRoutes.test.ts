import { expect, test } from 'vitest';
import { keyOfBytes } from '../../../foundation/base/index.ts';
import { textOfKey } from '../core/keyText.ts';
import type { PeerServices } from '../http/operation.ts';
import { routes } from './httpRoutes.ts';

function routesOf(parts: object) {
  return routes({ systemId: () => '', ...parts } as PeerServices, { told: new Set(['localhost']), isOpen: false });
}

test('a client is always told why it gets no answer', async () => {
  // As when none of the addresses of a name can be reached.
  const report = () => Promise.reject(new AggregateError([new Error('refused')]));
  const app = routesOf({ status: { get: report } });
  const status = await app.request('/status');
  expect([status.status, await status.text()]).toEqual([503, 'The peer cannot answer now: AggregateError.\n']);
  const headers = { 'content-length': String(2 ** 40) };
  const large = await app.request('/records', { method: 'PUT', body: 'the beginning', headers });
  expect([large.status, await large.text()]).toEqual([413, expect.stringContaining('larger than the peer accepts')]);
});

test('a peer that is still starting or is drained is not ready, although its cells are', async () => {
  const cells = [{ members: ['a'], leader: 'a', survivesFailuresNow: 0 }];
  const status = { get: async () => ({ systemId: 'id', troubles: [], cells }) };
  const maintenance = { drain: { isDrained: false } };
  const starting = await routesOf({ status, maintenance, isStarted: () => false }).request('/ready');
  expect([starting.status, await starting.text()]).toEqual([503, 'not ready: it is still starting\n']);

  const runner = { isResuming: true };
  const started = routesOf({ status, maintenance, apps: { runner }, isStarted: () => true });
  expect((await started.request('/ready')).status).toBe(503);

  runner.isResuming = false;
  expect((await started.request('/ready')).status).toBe(200);

  maintenance.drain.isDrained = true;
  expect((await started.request('/ready')).status).toBe(503);
});

test.each([
  ['POST /move?from=a', 400, 'Missing parameter. Use POST /move?key=KEY&from=PEER&to=PEER.'],
  ['POST /split?key=', 400, 'Missing parameter. Use POST /split?key=KEY.'],
  [`POST /split?key=${'k'.repeat(1025)}`, 400, 'A key has at most 1024 bytes.'],
  ['GET /decisions?limit=1.5', 400, 'Invalid limit: 1.5. Use 1 to 10000.'],
  ['GET /app-data/shop/web/convert', 405, 'use POST.'],
  ['GET /hold', 405, '/hold changes the system: use POST.'],
  ['GET /nothing', 404, 'There is nothing at /nothing. Try /, /health, /ready, /status,'],
])('an invalid request is refused before its handler runs (%#)', async (request, status, text) => {
  const [method = '', path = ''] = request.split(' ');
  const response = await routesOf({}).request(path, { method });
  expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(text)]);
});

test.each([
  ['a plain text', 'cache:', 'cache:'],
  ['a text that ends in a space', 'cache ', 'cache '],
  ['a text that ends in a space, in quotes', 'cache ', '"cache "'],
  ['escaped bytes without their quotes', '\x02user\0', '\\x02user\\x00'],
])('the replication factor of a prefix is found by %s', async (_, text, typed) => {
  const degrees = [text, 'other'].map((one) => ({ prefix: keyOfBytes(Buffer.from(one)), replicas: 5 }));
  const app = routesOf({
    root: { state: async () => ({ cells: [{ cell: '1', degrees }] }) },
    loops: { replicas: async () => 7 },
  });
  const prefixes = degrees.map(({ prefix }) => ({ prefix: textOfKey(prefix), replicas: 5, cells: ['1'] }));
  const found = await app.request(`/replicas?${new URLSearchParams({ prefix: typed })}`);
  expect(await found.json()).toEqual({ usual: 7, prefixes: [prefixes[0]] });
  expect(await (await app.request('/replicas')).json()).toMatchObject({ prefixes });
});

test('browsing keys keeps the cached status, which is expensive with many cells', async () => {
  let clears = 0;
  const app = routesOf({ status: { clear: () => clears++ }, monitor: { localRedis: '' } });
  const response = await app.request('/commands', { method: 'POST', body: '[["GET", "a"]]' });
  expect([response.status, clears]).toEqual([409, 0]);
});
