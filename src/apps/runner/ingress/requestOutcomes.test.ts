import { once } from 'node:events';
import { get, type RequestListener } from 'node:http';
import { afterEach, expect, test, vi } from 'vitest';
import { ask, hello, type Place, say, serve } from '../../../../test/fixtures/rigs/ingressRig.ts';

afterEach(() => void vi.restoreAllMocks());

const realNow = performance.now.bind(performance);
const skipTo = (ms: number) => vi.spyOn(performance, 'now').mockImplementation(() => realNow() + ms);
const visit = ({ port }: Place) =>
  get({ host: '127.0.0.1', port, headers: { host: 'shop.test' } }).on('error', () => {});

function expectCounts({ ingress }: Place, counts: object) {
  return expect.poll(() => ingress.outcomes.take()).toMatchObject([{ ended: 1, failed: 0, abandoned: 0, ...counts }]);
}

test.each<[string, number, RequestListener]>([
  ['a whole response', 0, hello],
  ['status 500', 1, (_, response) => response.writeHead(500).end()],
  ['a body that is cut off', 1, (_, response) => response.write('a', () => response.destroy())],
])('%s counts as %i failures', async (_, failed, listener) => {
  const place = await serve(listener);
  await ask(place.port).catch(() => undefined);

  await expectCounts(place, { failed });
});

test('a WebSocket handshake that gets status 500 has failed', async () => {
  const place = await serve((_, response) => response.writeHead(500).end());
  await say(place.port, 'GET / HTTP/1.1', 'Host: shop.test', 'Connection: Upgrade', 'Upgrade: websocket');

  await expectCounts(place, { failed: 1 });
});

test.each([
  [{ 'content-length': '1000' }, 1],
  [{ 'content-type': 'text/event-stream' }, 0],
])('a client that leaves a silent body with %j counts as %i abandoned', async (headers, abandoned) => {
  const place = await serve((_, response) => response.writeHead(200, headers).flushHeaders());
  const request = visit(place);
  await once(request, 'response');

  skipTo(2_000);
  request.destroy();
  await expectCounts(place, { abandoned });
});

test('a long poll stalls only until the service has answered one of that length', async () => {
  const place = await serve(() => {});

  for (const [atMs, stalled] of [
    [90_000, [1]],
    [180_000, []],
  ] as const) {
    visit(place);
    const [, response] = await once(place.instances[0]!.server, 'request');
    skipTo(atMs);
    expect(place.ingress.outcomes.take().map((counts) => counts.stalled)).toEqual(stalled);

    response.end();
    await expectCounts(place, {});
  }
});
