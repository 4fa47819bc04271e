import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { expect, test } from 'vitest';
import {
  ask,
  certificate,
  echo,
  ends,
  hello,
  http2To,
  Instance,
  Place,
  route,
  say,
  serve,
  toShop,
} from '../../../../test/fixtures/rigs/ingressRig.ts';
import { connectionWindowBytes, streamWindowBytes } from './limits.ts';

/** Starts an ingress in front of another one, whose instance responds with these bytes. */
async function relaying(head: string): Promise<Place> {
  const { relay } = await serve((request) => request.socket.end(`${head}\r\n\r\n`));
  return Place.start([], [{ others: [{ peer: relay, relay, releases: [1] }] }]);
}

const close = ['Host: shop.test', 'Connection: close'];

test('an upload in HTTP/2 may send megabytes without waiting for a round trip', async () => {
  const session = await http2To(await serve(echo));
  expect(await text(session.request({ ...toShop, ':method': 'POST' }).end('body'))).toBe('body');
  expect(session.remoteSettings.initialWindowSize).toBe(streamWindowBytes);
  expect(session.state.remoteWindowSize).toBeGreaterThan(connectionWindowBytes / 2);
});

test('HTTP/2 works without TLS', async () => {
  const session = connectHttp2(`http://127.0.0.1:${(await serve(echo)).port}`);
  ends.push(() => session.destroy());
  expect(await text(session.request({ ...toShop, ':method': 'POST' }).end('body'))).toBe('body');
});

test('headers that are sent twice, and values that are not ASCII, arrive in both versions', async () => {
  const disposition = 'attachment; filename="Müller.pdf"';
  const twice = [
    'X-Content-Type-Options: nosniff',
    'X-Content-Type-Options: nosniff',
    'Set-Cookie: a=1',
    'Set-Cookie: b=2',
  ];
  const place = await relaying(
    ['HTTP/1.1 200 OK', 'Content-Length: 0', `Content-Disposition: ${disposition}`, ...twice].join('\r\n'),
  );
  for (const method of ['GET', 'HEAD'])
    expect(await say(place.port, `${method} / HTTP/1.1`, ...close)).toContain(disposition);
  const [headers] = await once((await http2To(place)).request(toShop).resume(), 'response');
  expect(headers).toMatchObject({ ':status': 200, 'x-content-type-options': 'nosniff', 'set-cookie': ['a=1', 'b=2'] });
  expect(Buffer.from(headers['content-disposition'], 'latin1').toString()).toBe(disposition);
});

test('early hints reach clients of HTTP/1.1 and HTTP/2, but none of HTTP/1.0', async () => {
  const link = '</a.css>; rel=preload; as=style';
  const place = await relaying(`HTTP/1.1 103 Early Hints\r\nLink: ${link}\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0`);
  expect(await say(place.port, 'GET / HTTP/1.1', ...close)).toContain(
    `103 Early Hints\r\nlink: ${link}\r\n\r\nHTTP/1.1 200`,
  );
  expect(await say(place.port, 'GET / HTTP/1.0', ...close)).toMatch(/^HTTP\/1\.1 200 /);
  const [hints] = await once((await http2To(place)).request(toShop).resume(), 'headers');
  expect(hints).toMatchObject({ ':status': 103, link });
});

test('large headers pass, and too large ones are named', async () => {
  const withHeader = (bytes: number) =>
    relaying(`HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Large: ${'x'.repeat(bytes)}`);
  const options = { maxHeaderSize: 2 ** 20, headers: { cookie: 'x'.repeat(60_000) } };
  expect((await ask((await withHeader(100_000)).port, options)).headers['x-large']).toHaveLength(100_000);
  const refusal = { status: 502, text: 'The headers of the response are larger than 128 KB.\n' };
  expect(await ask((await withHeader(200_000)).port)).toMatchObject(refusal);
});

test('an idle connection stays open longer than those of load balancers', async () => {
  const { headers } = await ask((await serve(hello)).port);
  expect(headers['keep-alive']).toBe('timeout=65');
});

test('a connection that never completes its request head is closed, with and without TLS', async () => {
  const timeouts = { headersMs: 200, idleMs: 200 };
  const { port, ingress } = await Place.start([await Instance.start(hello)], [route], undefined, { timeouts });
  ingress.certificates.follow([certificate], {});
  const at = { port, host: '127.0.0.1' };
  const tls = (protocol: string) =>
    connectTls({ ...at, servername: 'shop.test', rejectUnauthorized: false, ALPNProtocols: [protocol] });
  const half = 'GET / HTTP/1.1\r\nHost: shop';
  const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
  const attempts = [
    [connect(at), half],
    [connect(at), 'PR'],
    [connect(at), '\x16\x03'],
    [tls('http/1.1'), half],
    [tls('h2'), preface],
  ] as const;
  for (const [socket, bytes] of attempts)
    socket
      .on('error', () => undefined)
      .resume()
      .write(bytes);
  await expect.poll(() => attempts.filter(([socket]) => !socket.destroyed).length).toBe(0);
});

test('the connection of a client has TCP keep-alive', async () => {
  const { port } = await serve(hello);
  await ask(port);
  const own = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const sockets = () =>
    readFileSync('/proc/net/tcp', 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/\s+/));
  // State 01 is an open connection, and timer 02 that of keep-alive.
  const timer = () => sockets().find(([, local, , state]) => local?.endsWith(own) && state === '01')?.[5];
  await expect.poll(timer).toMatch(/^02:/);
});

test('a header value that ends with a space arrives in HTTP/2', async () => {
  const place = await relaying('HTTP/1.1 200 OK\r\nSet-Cookie: a=1; \r\nX-Policy: none \t\r\nContent-Length: 0');
  const [headers] = await once((await http2To(place)).request(toShop).resume(), 'response');
  expect(headers).toMatchObject({ 'set-cookie': ['a=1;'], 'x-policy': 'none' });
});

test('a response without content arrives although it names a length', async () => {
  const place = await serve((request) => request.socket.end('HTTP/1.1 204 No Content\r\nContent-Length: 4\r\n\r\n'));
  expect(await ask(place.port, { method: 'DELETE' })).toMatchObject({ status: 204 });
  const [headers] = await once((await http2To(place)).request(toShop).resume(), 'response');
  expect(headers[':status']).toBe(204);
});

test.each([
  ['http://shop.test/cart?a=1', '/cart?a=1'],
  ['http://shop.test?a=1', '/?a=1'],
])('a request for %s goes to the host that it names', async (target, path) => {
  const { port } = await serve((request, response) => response.end(`${request.headers.host} ${request.url}`));
  const response = await say(port, `GET ${target} HTTP/1.1`, 'Host: other.test', 'Connection: close');
  expect(response).toContain(`shop.test ${path}`);
});
