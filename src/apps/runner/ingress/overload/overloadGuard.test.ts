import { once } from 'node:events';
import type { RequestListener, ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import {
  ask,
  ends,
  hello,
  http2To,
  Instance,
  Place,
  portOf,
  say,
  toShop,
} from '../../../../../test/fixtures/rigs/ingressRig.ts';
import type { Route } from '../../../hosting/index.ts';
import { listen } from '../../links/listening.ts';

const protection = { mode: 'act', canGrow: false } as const;
const rates = [{ method: '', path: '/login', requests: 1, periodMs: 60_000 }];
const from = (address: string) => ({ headers: { 'x-forwarded-for': address } });
const chunkedHead = 'POST / HTTP/1.1\r\nHost: shop.test\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n';
const sizedHead = 'POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 3\r\nConnection: close\r\n\r\nx';

const countBody: RequestListener = (incoming, response) => {
  let bytes = 0;
  incoming.on('data', (chunk) => (bytes += chunk.length)).on('end', () => response.end(String(bytes)));
};

/** A server that handles one request at a time. */
function oneWorker(listener: RequestListener): RequestListener {
  let free: Promise<unknown> = Promise.resolve();

  return (incoming, response) => {
    const closed = once(response, 'close');
    free = free.then(() => listener(incoming, response)).then(() => closed);
  };
}

function openSlowly(port: number, head: string, count: number): Socket[] {
  return Array.from({ length: count }, () => {
    const socket = connect({ port, host: '127.0.0.1' }).on('error', () => undefined);
    ends.push(() => socket.destroy());
    socket.write(head);
    return socket;
  });
}

describe.each(['this peer', 'another peer'])('with the instance on %s', (where) => {
  async function start(listener: RequestListener, settings: Partial<Route> = {}) {
    const options = { proxies: ['127.0.0.1'] };
    const route = { protection, ...settings };
    const instance = await Instance.start(listener);
    const host = await Place.start([instance], [route], undefined, options);

    const others = [{ peer: 'b', relay: host.relay, releases: [1] }];
    const entry = where === 'this peer' ? host : await Place.start([], [{ ...route, others }], undefined, options);
    return { instance, host, entry, port: entry.port };
  }

  test('a flood in HTTP/2 gets 429, which is demand and no failure (LOAD-5)', async () => {
    const { instance, host, entry, port } = await start(
      oneWorker((_, response) => setTimeout(() => response.end(), 8)),
    );
    for (let i = 0; i < 4; i++) await ask(port);

    const sessions = await Promise.all([1, 2, 3, 4, 5, 6].map(() => http2To(entry)));
    let responsesLeft = 4_000;
    const refusal = await new Promise((resolve) => {
      const send = (session: (typeof sessions)[0]): void => {
        const stream = session.request(toShop).on('error', () => undefined);
        stream
          .resume()
          .on('response', (headers) =>
            headers[':status'] === 200 && responsesLeft-- > 0 ? send(session) : resolve(headers),
          );
      };
      for (const session of sessions) for (let i = 0; i < 80; i++) send(session);
    });

    expect(refusal).toMatchObject({ ':status': 429, 'retry-after': '1' });
    expect((await ask(port, from('203.0.113.9'))).status).toBe(200);
    expect(host.ingress.overload.refusals.takeRecent()).toMatchObject([{ client: '127.0.0.1', reason: 'share' }]);
    expect(host.ingress.outcomes.refused[0]!.requests).toBeGreaterThan(0);

    for (const session of sessions) session.destroy();
    await expect.poll(() => instance.tracker.inFlight).toBe(0);
    expect(instance.tracker.figures.failures + host.ingress.outcomes.refused[0]!.failures).toBe(0);
  });

  test('slow uploads, long polls and event streams stay while there are workers (LOAD-4)', async () => {
    const open: ServerResponse[] = [];
    let probes = 0;
    const { host, port } = await start((incoming, response) => {
      if (incoming.url === '/events') response.writeHead(200, { 'content-type': 'text/event-stream' }).write(':\n');
      if (incoming.method === 'OPTIONS') response.end(String(++probes));
      else open.push(response);
    });

    openSlowly(port, chunkedHead, 40);
    await expect.poll(() => probes).toBeGreaterThan(0);

    for (const path of ['/poll', '/events']) openSlowly(port, `GET ${path} HTTP/1.1\r\nHost: shop.test\r\n\r\n`, 40);
    await expect.poll(() => open.length).toBe(120);
    expect(host.ingress.overload.refusals.counts).toEqual([]);
  });

  test('a client whose uploads block the workers is banned', async () => {
    const { instance, entry, port } = await start(oneWorker(countBody));
    openSlowly(port, chunkedHead, 300);
    await once(instance.server, 'request');

    expect((await ask(port, from('203.0.113.9'))).status).toBe(200);
    for (let i = 0; i < 2; i++) expect((await ask(port)).status).toBe(429);
    expect(entry.ingress.overload.refusals.counts).toMatchObject([{ reason: 'slow' }]);
    expect(instance.tracker.figures.failures).toBe(0);
  });

  test('a small body takes no worker until it is complete', async () => {
    const { host, port } = await start(oneWorker(countBody));
    const [socket, leaving] = openSlowly(port, sizedHead, 2);

    for (const rest of ['y', 'z']) {
      expect((await ask(port)).status).toBe(200);
      socket!.write(rest);
      leaving!.destroy();
    }

    expect(await text(socket!)).toMatch(/^HTTP\/1.1 200.*3$/s);
    expect(host.ingress.outcomes.refused).toEqual([]);
  });

  test('a rate holds for each client or prefix, for websockets too, and not for other services', async () => {
    const { entry, port } = await start((incoming, response) => response.end(Object.keys(incoming.headers).join()), {
      rates,
    });
    const login = (address: string) => ask(port, { path: '//LOG%69n?a', ...from(address) });

    expect((await login('2001:db8::1')).status).toBe(200);
    expect(await login('2001:db8::2')).toMatchObject({ status: 429, headers: { 'retry-after': expect.any(String) } });
    expect((await login('2001:db8:0:1::1')).status).toBe(200);

    const upgrade = ['Connection: upgrade', 'Upgrade: websocket', 'X-Forwarded-For: 2001:db8::3'];
    expect(await say(port, 'GET /login HTTP/1.1', 'Host: shop.test', ...upgrade)).toMatch(/429.*Retry-After/s);

    const internal = entry.ingress.openFor('shop', 'web');
    ends.push(() => internal.close());
    const internalPort = portOf(await listen(internal, '127.0.0.1', 0));
    for (let i = 0; i < 2; i++)
      expect(await ask(internalPort, { path: '/login' })).toMatchObject({
        status: 200,
        text: expect.not.stringContaining('selfman'),
      });
  });

  test.each([
    [100_000, 200],
    [100_001, 413],
    [3_000_000, 413],
  ])('a body of %i bytes gets %i, with a length, in chunks and in HTTP/2', async (bytes, status) => {
    const { instance, entry, port } = await start(countBody, { bodyBytesMax: 100_000 });
    const body = Buffer.alloc(bytes);

    for (const headers of [{}, { 'transfer-encoding': 'chunked' }])
      expect((await ask(port, { method: 'POST', headers }, body)).status).toBe(status);

    const session = await http2To(entry);
    for (const headers of [{}, { 'content-length': bytes }]) {
      const stream = session.request({ ...toShop, ...headers, ':method': 'POST' }).on('error', () => undefined);
      expect((await once(stream.end(body), 'response'))[0][':status']).toBe(status);
    }

    await expect.poll(() => instance.tracker.inFlight).toBe(0);
    expect(instance.tracker.figures.failures).toBe(0);
  });

  test.each([
    [100_000, 'HTTP/1.1 100', 'continue'],
    [100_001, 'HTTP/1.1 413', 'response'],
  ])('a client that offers %i bytes first gets %s', async (bytes, line, event) => {
    const { entry, port } = await start(countBody, { bodyBytesMax: 100_000 });
    const head = `POST / HTTP/1.1\r\nHost: shop.test\r\nExpect: 100-continue\r\nContent-Length: ${bytes}\r\n\r\n`;
    const [socket] = openSlowly(port, head, 1);
    expect(String(await once(socket, 'data'))).toMatch(new RegExp(`^${line}`));

    const headers = { ...toShop, ':method': 'POST', expect: '100-continue', 'content-length': bytes };
    const stream = (await http2To(entry)).request(headers).on('error', () => undefined);
    const events = ['continue', 'response'].map((name) => once(stream, name).then(() => name));
    expect(await Promise.any(events)).toBe(event);
  });

  test.each([
    ['Content-Length: 16777216\r\n\r\n', ''],
    ['Transfer-Encoding: chunked\r\n\r\n1000000\r\n', '\r\n0\r\n\r\n'],
  ])('a client without keep-alive can send its whole body before it reads the 413 (%#)', async (head, end) => {
    const { port } = await start(countBody, { bodyBytesMax: 100_000 });
    const [socket] = openSlowly(port, `POST / HTTP/1.1\r\nHost: shop.test\r\nConnection: close\r\n${head}`, 1);

    expect(await new Promise((done) => socket.write('x'.repeat(2 ** 24) + end, done))).toBeFalsy();
    expect(await text(socket)).toMatch(/^HTTP\/1.1 413/);
  });
});

test('forged headers do not change the client', async () => {
  const { port } = await Place.start([await Instance.start(hello)], [{ rates }]);
  const headers = { 'x-forwarded-for': '203.0.113.9', 'x-real-ip': '203.0.113.9', 'x-selfman-internal': '1' };

  await ask(port, { path: '/login' });
  expect((await ask(port, { path: '/login', headers })).status).toBe(429);
});
