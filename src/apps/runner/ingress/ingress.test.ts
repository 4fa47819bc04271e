import { once } from 'node:events';
import { Agent, createServer, type RequestListener, request } from 'node:http';
import { constants } from 'node:http2';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import {
  ask,
  certificate,
  crash,
  echo,
  ends,
  hello,
  http2To,
  Instance,
  Place,
  relayDialer,
  route,
  say,
  serve,
  toShop,
} from '../../../../test/fixtures/rigs/ingressRig.ts';
import {
  newAuthority,
  newKey,
  PeerCredential,
  SecureAcceptor,
  welcomePeer,
} from '../../../foundation/security/index.ts';
import { listen } from '../links/listening.ts';
import { PeerLinks } from './peerLinks.ts';

test('a property of Object.prototype is not an ACME challenge', async () => {
  const { port } = await serve(hello);
  expect(await ask(port, { path: '/.well-known/acme-challenge/__proto__' })).toMatchObject({ text: 'hello' });
});

test('the access log has each request once, without its query', async () => {
  const half: RequestListener = (request, response) => {
    if (request.url === '/half')
      response.writeHead(200, { 'content-length': 9 }).write('half', () => response.destroy());
    else response.writeHead(404).end();
  };
  const place = await serve(half);
  const first = await Place.start([], [{ others: [{ peer: 'b', relay: place.relay, releases: [1] }] }]);
  await ask(first.port, { path: '/cart?token=secret', method: 'POST' }, 'a body');
  await expect(ask(first.port, { path: '/half' })).rejects.toThrow();
  const session = await http2To(first);
  await once(session.request({ ...toShop, ':path': '/two' }).resume(), 'close');
  await expect
    .poll(() => first.accessLog.replaceAll(/ client=.*/g, ''))
    .toBe('shop web POST /cart 404 ms\nshop web GET /half not completed ms\nshop web GET /two 404 ms\n');
  expect(place.accessLog).toBe('');
});

test('a request that makes an instance throw is aborted, and the next one is served', async () => {
  const place = await serve(hello);
  const [instance] = place.instances;
  const { serve: well } = instance!;
  instance!.serve = () => Promise.reject(new RangeError('a range that ends before it begins'));
  await expect(ask(place.port)).rejects.toThrow(/hang up/);
  instance!.serve = well;
  expect(await ask(place.port)).toMatchObject({ text: 'hello' });
});

test('one damaged certificate does not keep the others from being served', async () => {
  const place = await serve(hello);
  place.ingress.certificates.follow([{ ...certificate, domain: 'bad.test', key: 'damaged' }, certificate], {});
  expect(place.ingress.certificates.contextFor('bad.test')).toBeUndefined();
  expect(place.ingress.certificates.contextFor('shop.test')).toBeDefined();
});

test('a request that one instance refuses reaches the next one with its whole body', async () => {
  const gone = await Instance.start(hello, 1);
  const second = await Instance.start(echo, 2);
  const place = await Place.start([gone, second], [{ release: 2 }]);
  await gone.stop();
  const body = Buffer.alloc(300_000, 'all of it ');
  const options = { method: 'POST', headers: { cookie: 'selfman-release=1.2' } };
  expect(await ask(place.port, options, body)).toEqual(expect.objectContaining({ status: 200, text: String(body) }));
  expect(gone.tracker.figures.requests).toBe(1);
});

test('a request that crashes its instance is retried once, not on every instance', async () => {
  const place = await serve(crash, crash, crash, crash);
  expect(await ask(place.port)).toMatchObject({ status: 502 });
  const counts = place.instances.map(({ tracker }) => tracker.figures.requests);
  expect(counts.reduce((sum, one) => sum + one)).toBe(2);
});

test('a GET whose connection the only instance closes is sent to it again, also through another peer', async () => {
  let requests = 0;
  const place = await serve((request, response) => (++requests % 2 === 1 ? crash : hello)(request, response));
  const other = await Place.start([], [{ others: [{ peer: 'b', relay: place.relay, releases: [1] }] }]);
  for (const { port } of [place, other]) expect(await ask(port)).toMatchObject({ status: 200, text: 'hello' });
  expect((await ask(place.port, { method: 'POST' }, 'order')).status).toBe(502);
  expect(requests).toBe(5);
});

test('the cookies of an application stay beside the one for its release', async () => {
  const old = await Instance.start((_request, response) => response.setHeader('set-cookie', ['a=1', 'b=2']).end());
  const { port } = await Place.start([old, await Instance.start(hello, 2)], [{ canary: 2 }]);
  const { headers } = await ask(port);
  expect(headers['set-cookie']).toEqual([expect.stringMatching(/^selfman-release=1\.2;/), 'a=1', 'b=2']);
});

test('a 304 response may have a Content-Length', async () => {
  const { port } = await serve((_request, response) => response.writeHead(304, { 'content-length': 50 }).end());
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  for (let i = 0; i < 2; i++) expect(await ask(port, { agent })).toMatchObject({ status: 304, text: '' });
  agent.destroy();
});

test('a client whose upload is refused early can go on with its connection', async () => {
  const { port } = await serve((request, response) =>
    request.method === 'POST' ? response.writeHead(413).end('too much') : response.end('hello'),
  );
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const upload = await ask(port, { agent, method: 'POST' }, Buffer.alloc(8_000_000));
  expect(upload).toMatchObject({ status: 413, text: 'too much' });
  expect(await ask(port, { agent })).toMatchObject({ text: 'hello' });
  agent.destroy();
});

test('an upload that its client aborts is aborted at the instance too, and is no failure', async () => {
  let ended = (_how: string): void => undefined;
  const end = new Promise<string>((resolve) => (ended = resolve));
  const place = await serve((request) => {
    request.once('data', () => client.destroy());
    request.on('end', () => ended('whole')).on('error', () => ended('broken'));
  });
  const headers = { host: 'shop.test' };
  const client = request({ host: '127.0.0.1', port: place.port, method: 'POST', headers });
  client.on('error', () => undefined).write('half');
  expect(await end).toBe('broken');
  expect(place.instances[0]!.tracker.figures.failures).toBe(0);
});

test('in HTTP/2 a body needs no length, and a truncated response is an error', async () => {
  const place = await serve((request, response) => {
    if (request.method === 'POST') {
      request.pipe(response);
      return;
    }
    response.write('half', () => request.socket.destroy());
  });
  const session = await http2To(place);
  const post = session.request({ ...toShop, ':method': 'POST' });
  post.end('body');
  expect(await text(post)).toBe('body');
  await expect(text(session.request(toShop))).rejects.toThrow(/INTERNAL_ERROR/);
});

test('an HTTP/2 request that its client aborts is no failure of the instance, and is not retried', async () => {
  let arrived = (): void => undefined;
  const place = await serve(...[1, 2].map((): RequestListener => () => arrived()));
  const session = await http2To(place);
  const arrival = new Promise<void>((resolve) => (arrived = resolve));
  const get = session.request(toShop);
  await arrival;
  get.close(constants.NGHTTP2_CANCEL);
  const trackers = place.instances.map(({ tracker }) => tracker);
  while (trackers.some(({ inFlight }) => inFlight > 0)) await pause(1);
  // A second attempt would begin in the same turn.
  expect(trackers.map(({ figures }) => figures.failures)).toEqual([0, 0]);
  expect(trackers[0]!.figures.requests + trackers[1]!.figures.requests).toBe(1);
});

const upgrade = ['Host: shop.test', 'Connection: Upgrade', 'Upgrade: websocket'];

test('a refused websocket gets the response of the application, and its connection is closed', async () => {
  const { port } = await serve((_request, response) => response.writeHead(401).end('log in first'));
  const response = await say(port, 'GET / HTTP/1.1', ...upgrade, '', 'GET /second HTTP/1.1', 'Host: shop.test');
  expect(response).toMatch(/^HTTP\/1\.1 401 Unauthorized\r\n.*connection: close\r\n.*log in first/s);
  expect(response.match(/HTTP\/1\.1/g)).toHaveLength(1);
});

test('a client that would like HTTP/2 gets HTTP/1.1, and each of its requests finds its own application', async () => {
  const shop = await Instance.start(async (request, response) => {
    response.end(`shop ${request.headers.upgrade} ${await text(request)}`);
  });
  const { port } = await Place.start([shop, await Instance.start(hello, 1, 'other')], [{}, { app: 'other' }]);
  const wanted = ['Connection: Upgrade, HTTP2-Settings', 'Upgrade: h2c', 'HTTP2-Settings: AAEAAEAAAAIAAAABAAMAAABk'];
  const first = ['POST / HTTP/1.1', 'Host: shop.test', 'Content-Length: 4', ...wanted, '', 'body'].join('\r\n');
  const response = await say(port, `${first}GET / HTTP/1.1`, 'Host: other.test', 'Connection: close');
  expect(response).toMatch(/shop undefined body.*HTTP\/1\.1 200 OK.*hello/s);
});

test('a websocket whose first peer has died reaches another one', async () => {
  const instance = await Instance.start(hello, 2);
  instance.server.on('upgrade', (_request, socket: Socket, head) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    socket.write(head);
    socket.pipe(socket);
  });
  const { relay } = await Place.start([instance]);
  const dead = createServer();
  const others = [
    { peer: 'dead', relay: await listen(dead, '127.0.0.1', 0), releases: [1] },
    { peer: relay, relay, releases: [2] },
  ];
  dead.close();
  const { port } = await Place.start([], [{ release: 2, others }]);
  const socket = connect({ port, host: '127.0.0.1' });
  socket.write(['GET / HTTP/1.1', ...upgrade, 'Cookie: selfman-release=1.2', '', 'early '].join('\r\n'));
  let onOutput = '';
  socket.on('data', (chunk) => {
    if (onOutput === '') socket.write('and late');
    onOutput += chunk;
    if (onOutput.endsWith('late')) socket.end();
  });
  await once(socket, 'close');
  expect(onOutput).toMatch(/^HTTP\/1\.1 101 .*\r\n\r\nearly and late$/s);
});

test('graceful shutdown completes open and arriving requests, and leaves no connections', async () => {
  let finish = (): void => undefined;
  let arrived = (): void => undefined;
  const place = await serve((request, response) => {
    if (request.url !== '/slow') {
      response.end('hello');
      return;
    }
    finish = () => response.end('slow');
    arrived();
  });
  const agent = new Agent({ keepAlive: true });
  expect((await ask(place.port, { agent })).headers.connection).toBe('keep-alive');
  const arrival = new Promise<void>((resolve) => (arrived = resolve));
  const slow = ask(place.port, { path: '/slow' });
  await arrival;
  const closed = place.ingress.listeners.close();
  await expect(ask(place.port)).rejects.toThrow(/ECONNREFUSED/);
  // This one goes over the connection that was idle.
  expect(await ask(place.port, { agent })).toMatchObject({ text: 'hello', headers: { connection: 'close' } });
  finish();
  expect(await slow).toMatchObject({ text: 'slow', headers: { connection: 'close' } });
  await closed;
});

test('a page that an instance of a dead peer has begun comes from another peer', async () => {
  let arrived = (): void => undefined;
  const dying = await serve(() => arrived());
  const other = await serve(hello);
  const others = [dying, other].map(({ relay }) => ({ peer: relay, relay, releases: [1] }));
  const place = await Place.start([], [{ others }]);
  const arrival = new Promise<void>((resolve) => (arrived = resolve));
  const all = Array.from({ length: 20 }, () => ask(place.port));
  await arrival;
  const closed = dying.ingress.listeners.close();
  expect(new Set((await Promise.all(all)).map((one) => one.text))).toEqual(new Set(['hello']));
  await closed;
});

/**
 * Starts a peer whose ingress handles connections in this way, and a second one with an instance of the next release.
 */
async function besidePeer(accept: (tcp: Socket) => void, credential: PeerCredential): Promise<Place> {
  const sockets: Socket[] = [];
  const peer = createTcpServer((tcp) => {
    sockets.push(tcp.on('error', () => undefined));
    accept(tcp);
  });
  const others = [{ peer: 'b', relay: await listen(peer, '127.0.0.1', 0), releases: [1] }];
  ends.push(() => {
    credential.close();
    peer.close();
    for (const tcp of sockets) tcp.destroy();
  });
  const links = new PeerLinks(relayDialer(credential));
  return Place.start([await Instance.start(echo, 2)], [{ release: 2, others }], links);
}
const credentialOf = () => new PeerCredential({ authority: newAuthority(Date.now()), key: newKey() }, []);
const first = { cookie: 'selfman-release=1.2' };

test('a request to a peer that has no power, or closes the connection, soon goes elsewhere', async () => {
  const silent = await besidePeer(() => undefined, credentialOf());
  expect(await ask(silent.port, { method: 'POST', headers: first }, 'body')).toMatchObject({ text: 'body' });
  const closing = await besidePeer((tcp) => tcp.end(), credentialOf());
  expect(await ask(closing.port, { method: 'POST', headers: first }, 'body')).toMatchObject({ text: 'body' });
});

test('an open request is retried elsewhere when its peer loses power', async () => {
  const credential = credentialOf();
  let arrived = (): void => undefined;
  const arrival = new Promise<void>((resolve) => (arrived = resolve));
  const acceptor = new SecureAcceptor(
    credential,
    true,
    (socket) => {
      welcomePeer(socket);
      socket.on('error', () => undefined).on('data', arrived);
    },
    () => undefined,
  );
  let isAlive = true;
  const place = await besidePeer((tcp) => (isAlive ? acceptor.accept(tcp) : tcp.destroy()), credential);
  const response = ask(place.port, { headers: first });
  await arrival;
  isAlive = false;
  place.follow([{ ...route, release: 2 }]);
  expect(await response).toMatchObject({ status: 200 });
});

test('an ingress without routes holds a request and then responds with 503, and later names no other application', async () => {
  const place = await Place.start([await Instance.start(hello)], 'unknown');
  expect(await ask(place.port)).toMatchObject({ status: 503, headers: { 'retry-after': '2' } });
  expect(await say(place.port, 'GET / HTTP/1.1', ...upgrade)).toMatch(/^HTTP\/1\.1 503 /);
  const early = ask(place.port);
  setTimeout(() => place.follow([route]), 200);
  expect(await early).toMatchObject({ text: 'hello' });
  const unknown = { status: 404, text: 'There is no application for other.test.\n' };
  expect(await ask(place.port, { headers: { host: 'other.test' } })).toMatchObject(unknown);
});

test('a peer that does not know a route yet leaves the request to another one', async () => {
  const starting = await Place.start([], []);
  const others = [{ peer: 'b', relay: starting.relay, releases: [1] }];
  const { port } = await Place.start([await Instance.start(hello, 2)], [{ release: 2, others }]);
  expect(await ask(port, { headers: first })).toMatchObject({ text: 'hello' });
});

test('www leads to the domain, unless it is a domain itself', async () => {
  const domains = ['example.org', 'shop.example.org', 'www.shop.example.org'];
  const { port } = await Place.start([await Instance.start(hello)], [{ domains }]);
  const at = (host: string) => ask(port, { path: '/cart?a=1', headers: { host } });
  const location = 'http://example.org:8080/cart?a=1';
  expect(await at('WWW.example.org:8080')).toMatchObject({ status: 308, headers: { location } });
  expect([(await at('www.shop.example.org')).text, (await at('www.other.example.org')).status]).toEqual(['hello', 404]);
});
