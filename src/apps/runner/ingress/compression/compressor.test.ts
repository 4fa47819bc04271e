import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { get, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { brotliDecompressSync, createBrotliDecompress, createGunzip, gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  ask,
  ends,
  http2To,
  Instance,
  Place,
  portOf,
  say,
  serve,
  toShop,
} from '../../../../../test/fixtures/rigs/ingressRig.ts';
import { releaseHeader } from '../../links/index.ts';
import { compressedBytesMax, encodersMax } from './limits.ts';
import { LoadGauge } from './loadGauge.ts';

const page = '<p>A line of the page.</p>\n'.repeat(200);
const html = { 'content-type': 'text/html; charset=utf-8' };
const gzip = { 'accept-encoding': 'gzip' };

beforeEach(() => {
  vi.spyOn(LoadGauge.prototype, 'isBusy').mockReturnValue(false);
});
afterEach(() => {
  vi.restoreAllMocks();
});

function pageWith(headers: OutgoingHttpHeaders = {}) {
  return (_request: IncomingMessage, response: ServerResponse): void => {
    response.writeHead(200, { ...html, 'content-length': page.length, ...headers }).end(page);
  };
}

async function open(port: number, headers: OutgoingHttpHeaders = gzip): Promise<IncomingMessage> {
  const request = get({ host: '127.0.0.1', port, agent: false, headers: { host: 'shop.test', ...headers } });
  ends.push(() => request.destroy());

  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return response.on('error', () => undefined);
}

const codingAt = async (port: number, headers?: OutgoingHttpHeaders) =>
  (await open(port, headers)).headers['content-encoding'];

test.each([
  ['gzip, deflate, br, zstd', 'br'],
  ['br;q=0.5, GZIP', 'gzip'],
  ['*', 'br'],
  ['*, br;q=0', 'gzip'],
  ['gzip;q=0.5, identity', undefined],
  ['zstd', undefined],
  ['', undefined],
])('a client that accepts "%s" gets %s', async (accepted, coding) => {
  const { port } = await serve(pageWith({ 'accept-ranges': 'bytes', vary: 'Origin' }));
  const response = await open(port, { 'accept-encoding': accepted });
  const bytes = await buffer(response);

  const decode = coding === 'br' ? brotliDecompressSync : coding === 'gzip' ? gunzipSync : String;
  expect(String(decode(bytes))).toBe(page);
  expect(response.headers).toMatchObject({ vary: 'Origin, accept-encoding' });
  expect(['content-encoding', 'content-length', 'accept-ranges'].map((name) => response.headers[name])).toEqual(
    coding === undefined ? [undefined, `${page.length}`, 'bytes'] : [coding, undefined, undefined],
  );
});

test.each<OutgoingHttpHeaders>([
  { 'content-type': 'image/png' },
  { 'content-type': 'text/event-stream' },
  { 'content-encoding': 'zstd' },
  { 'cache-control': ['public', 'No-Transform'] as never },
  { 'content-disposition': 'attachment; filename=a.html' },
  { 'content-digest': 'sha-256=:AA==:' },
  { 'content-length': compressedBytesMax + 1 },
])('a response with %o stays as it is', async (headers) => {
  const response = await open((await serve(pageWith(headers))).port);

  expect([response.headers['content-encoding'], response.headers.vary]).toEqual([
    headers['content-encoding'],
    undefined,
  ]);
});

test('a short body stays as it is, also without a length', async () => {
  const sized = await serve((_request, response) => response.setHeader('content-type', 'text/plain').end('short'));
  const chunked = await serve((_request, response) => response.writeHead(200, html).end('short'));

  for (const { port } of [sized, chunked]) expect((await ask(port, { headers: gzip })).text).toBe('short');
});

test('HEAD, a range, no-transform and HTTP/1.0 get the bytes of the resource', async () => {
  const { port } = await serve(pageWith());
  const head = await ask(port, { method: 'HEAD', headers: gzip });

  expect(head.headers).toMatchObject({ 'content-length': `${page.length}`, vary: 'accept-encoding' });
  expect(await codingAt(port, { ...gzip, range: 'bytes=0-' })).toBeUndefined();
  expect(await codingAt(port, { ...gzip, 'cache-control': 'no-transform' })).toBeUndefined();
  expect(await say(port, 'GET / HTTP/1.0', 'Host: shop.test', 'Accept-Encoding: gzip')).toContain(page);
});

test('the ETag of a compressed response serves for conditional requests and uploads', async () => {
  const own = '"v1"';
  const { port } = await serve((request, response) => {
    const { 'if-match': required, 'if-none-match': known, 'if-range': resumed } = request.headers;

    if (request.method === 'PUT') response.writeHead(required === own ? 204 : 412, html).end();
    else if (known === own) response.writeHead(304, { etag: own, vary: 'Cookie' }).end();
    else if (resumed === own) response.writeHead(206, html).end(page.slice(9));
    else pageWith({ etag: own })(request, response);
  });

  const { etag, 'content-encoding': coding } = (await open(port)).headers;
  const upload = await ask(port, { method: 'PUT', headers: { ...gzip, 'if-match': etag } }, 'new');
  const cached = await ask(port, { headers: { ...gzip, 'if-none-match': etag } });
  const rest = await ask(port, { headers: { ...gzip, 'if-range': etag, range: 'bytes=9-' } });

  expect([coding, upload.status, cached.status, rest.status]).toEqual(['gzip', 204, 304, 206]);
  expect([cached.headers.vary, rest.text]).toEqual(['Cookie, accept-encoding', page.slice(9)]);
});

test('a 304 without Vary leaves the one in a cache alone', async () => {
  const { port } = await serve((_request, response) => response.writeHead(304).end());

  expect((await ask(port, { headers: gzip })).headers.vary).toBeUndefined();
});

test.each([
  ['gzip', createGunzip],
  ['br', createBrotliDecompress],
])('with %s, the head and each piece of a stream arrive at once, and a cut is visible', async (coding, decoder) => {
  let stream!: ServerResponse;
  const { port } = await serve((_request, response) => {
    stream = response.writeHead(200, html);
    stream.flushHeaders();
  });
  const response = await open(port, { 'accept-encoding': coding });
  const decoded = response.pipe(decoder());

  for (const piece of ['one', 'two']) {
    stream.write(piece);
    expect(String(await once(decoded, 'data'))).toBe(piece);
  }

  stream.destroy();
  await expect(once(response, 'end')).rejects.toThrow('aborted');
});

test('a body that is invalid from its start is not taken for complete', async () => {
  const { port } = await serve(({ socket }) =>
    socket.end('HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\nzz\r\n'),
  );

  await expect(ask(port, { headers: gzip })).rejects.toThrow();
});

test('a client that does not read holds the instance back, and then gets all', async () => {
  const piece = randomBytes(1024 * 1024);
  const pieces = 48;
  let written = 0;
  const { port } = await serve(async (_request, response) => {
    response.writeHead(200, html);
    for (; written < pieces; written++) if (!response.write(piece)) await once(response, 'drain');
    response.end();
  });

  const response = await open(port);
  for (let before = -1; before !== written; await pause(400)) before = written;

  expect(written).toBeLessThan(pieces / 2);
  expect(gunzipSync(await buffer(response)).length).toBe(pieces * piece.length);
});

test('HTTP/2 is compressed too', async () => {
  const large = randomBytes(300_000).toString('hex');
  const session = await http2To(await serve((_request, response) => response.writeHead(200, html).end(large)));

  expect(String(gunzipSync(await buffer(session.request({ ...toShop, ...gzip }))))).toBe(large);
});

test('only the peer of the client compresses, and not for other services or with compress: false', async () => {
  const instance = await Instance.start(pageWith());
  const far = await Place.start([instance]);
  const near = await Place.start([], [{ others: [{ peer: 'b', relay: far.relay, releases: [1] }] }]);
  const off = await Place.start([instance], [{ isUncompressed: true }]);

  const inner = far.ingress.openFor('shop', 'web');
  ends.push(() => inner.close());
  const innerPort = portOf(await far.ingress.listeners.open(inner, '127.0.0.1', 0));

  expect(String(gunzipSync(await buffer(await open(near.port))))).toBe(page);
  expect(await codingAt(portOf(far.relay), { ...gzip, [releaseHeader]: 'shop web 1' })).toBeUndefined();
  expect([await codingAt(innerPort), await codingAt(off.port)]).toEqual([undefined, undefined]);
});

test('a busy ingress does not compress', async () => {
  const { port } = await serve(pageWith());
  vi.mocked(LoadGauge.prototype.isBusy).mockReturnValue(true);

  expect(await ask(port, { headers: gzip })).toMatchObject({ text: page, headers: { vary: 'accept-encoding' } });
});

test('the encoders are limited, and a client that leaves frees its own', async () => {
  const { port } = await serve((_request, response) => response.writeHead(200, html).write(page));
  const streams = await Promise.all(Array.from({ length: encodersMax + 3 }, () => open(port)));
  const compressed = streams.filter(({ headers }) => headers['content-encoding'] === 'gzip');
  expect(compressed).toHaveLength(encodersMax);

  compressed[0]!.destroy();
  await expect.poll(() => codingAt(port)).toBe('gzip');
});
