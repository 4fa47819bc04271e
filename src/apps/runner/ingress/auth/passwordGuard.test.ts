import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { expect, test } from 'vitest';
import {
  ask,
  ends,
  http2To,
  Instance,
  Place,
  portOf,
  say,
  toShop,
} from '../../../../../test/fixtures/rigs/ingressRig.ts';
import { guessesMax } from './limits.ts';

const logins = [
  { name: 'alice', secret: 'tea' },
  { name: 'bob', hash: '$apr1$Qx7.tR2a$0cyjA5i2UrS236mXkaJo91' },
];
const loginOf = (text: string): string => `Basic ${Buffer.from(text).toString('base64')}`;
const asAlice = { authorization: loginOf('alice:tea') };
const asBob = { authorization: loginOf('bob:grün:tee') };
const showLogin: RequestListener = ({ headers }, response) => response.end(headers.authorization ?? 'no login');

async function instanceOf(service = 'web'): Promise<Instance> {
  const instance = await Instance.start(showLogin);
  instance.server.on('upgrade', ({ headers }, socket) =>
    socket.end(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n${headers.authorization ?? 'no login'}`),
  );

  return Object.assign(instance, { service });
}

function upgrade(port: number, ...headers: readonly string[]): Promise<string> {
  return say(port, 'GET / HTTP/1.1', 'Host: shop.test', 'Connection: Upgrade', 'Upgrade: x', ...headers);
}

async function portForServices({ ingress }: Place): Promise<number> {
  const server = ingress.openFor('shop', 'web');
  ends.push(() => server.close());

  return portOf(await ingress.listeners.open(server, '127.0.0.1', 0));
}

test.each(['shop.example.org', 'SHOP.localhost:80'])('%s asks for a password', async (host) => {
  const { port } = await Place.start([await instanceOf()], [{ logins, domains: ['shop.example.org'] }]);

  expect(await ask(port, { headers: { host, 'x-selfman-internal': '1' } })).toMatchObject({
    status: 401,
    headers: { 'www-authenticate': 'Basic realm="shop", charset="UTF-8"' },
  });
  expect(await ask(port, { headers: { host, ...asAlice } })).toMatchObject({ status: 200, text: 'no login' });
});

test('a body waits for the hash of its login', async () => {
  const instance = await Instance.start((request, response) => request.pipe(response));
  const { port } = await Place.start([instance], [{ logins }]);
  const body = 'x'.repeat(300_000);

  expect((await ask(port, { method: 'POST' }, body)).status).toBe(401);
  expect((await ask(port, { method: 'POST', headers: asBob }, body)).text).toBe(body);
});

test('HTTP/2 needs the password', async () => {
  const session = await http2To(await Place.start([await instanceOf()], [{ logins }]));
  const statusWith = async (headers: object) =>
    (await once(session.request({ ...toShop, ...headers }).resume(), 'response'))[0][':status'];

  expect([await statusWith({}), await statusWith(asBob)]).toEqual([401, 200]);
});

test.each([
  ['knows', logins],
  ['does not know yet', undefined],
])('requests and websockets need it through a peer that %s it', async (_, known) => {
  const second = await Place.start([await instanceOf()], [{ logins }]);
  const { port } = await Place.start(
    [],
    [{ logins: known, others: [{ peer: 'b', relay: second.relay, releases: [1] }] }],
  );

  expect((await ask(port, { headers: { 'x-selfman-internal': '1' } })).status).toBe(401);
  expect(await ask(port, { headers: asBob })).toMatchObject({ status: 200, text: 'no login' });
  expect(await upgrade(port)).toMatch(/^HTTP\/1.1 401 .*www-authenticate: Basic/is);
  expect(await upgrade(port, `Authorization: ${asAlice.authorization}`)).toMatch(/^HTTP\/1.1 101 .*no login$/s);
});

test('other services and ACME need none', async () => {
  const second = await Place.start([await instanceOf()], [{ logins }]);
  const first = await Place.start([], [{ logins, others: [{ peer: 'b', relay: second.relay, releases: [1] }] }]);
  first.ingress.certificates.follow([], { token: 'proof' });

  for (const port of [await portForServices(first), await portForServices(second)]) {
    expect(await ask(port, { headers: { authorization: 'Bearer own' } })).toMatchObject({ text: 'Bearer own' });
    expect(await upgrade(port)).toMatch(/^HTTP\/1.1 101 /);
  }
  expect((await ask(first.port, { path: '/.well-known/acme-challenge/token' })).text).toBe('proof');
  expect((await ask(first.port, { path: '/.well-known/acme-challenge/../../a' })).status).toBe(401);
});

test.each([
  ['/admin', '/', { '/admin/a': 401, '/admin?a': 401, '/admin.css': 200, '/a/admin': 200, '/a?to=/../admin': 200 }],
  ['/admin', '/', { '//admin': 400, '/%61dmin': 400, '/ADMIN/a': 400, '/a/../admin': 400, '/./admin': 400 }],
  ['/admin', '/', { '/admin;a': 400, '/admin%2fa': 400, '/\\admin': 400 }],
  ['/admin', '/', { '/a#/../admin': 400, '/admin#a': 401, '//a/admin': 400, '/\\a/admin': 400 }],
  ['/', '/hooks', { '/hooks/a': 200, '/hooksa': 401, '/hooks/../a': 400, '/hooks/%2e%2e/a': 400, '/hooks/..;/a': 400 }],
])('with a password at %s, the service at %s is no way around it', async (guarded, open, statuses) => {
  const routes = [
    { path: guarded, logins },
    { path: open, service: 'open' },
  ];
  const { port } = await Place.start([await instanceOf(), await instanceOf('open')], routes);

  for (const [path, status] of Object.entries(statuses))
    expect([path, (await ask(port, { path })).status]).toEqual([path, status]);
});

test('a password at another domain restricts no path', async () => {
  const routes = [{ domains: ['admin.example.org'], logins }, { service: 'open' }];
  const { port } = await Place.start([await instanceOf(), await instanceOf('open')], routes);

  expect(await ask(port, { path: '/a/../b', headers: asAlice })).toMatchObject({ text: asAlice.authorization });
});

test('an open path of the same host does not get the password, but keeps its own logins', async () => {
  const routes = [{ path: '/admin', logins }, { service: 'open' }];
  const { port } = await Place.start([await instanceOf(), await instanceOf('open')], routes);
  const authorization = loginOf('carol:own');

  expect(await ask(port, { headers: asAlice })).toMatchObject({ text: 'no login' });
  expect(await ask(port, { headers: { authorization } })).toMatchObject({ text: authorization });
});

test('a client that guesses gets 429, whatever address it claims', async () => {
  const { port } = await Place.start([await instanceOf()], [{ logins }]);
  const guess = (i: number) =>
    ask(port, { headers: { authorization: loginOf(`bob:${i}`), 'x-real-ip': `203.0.113.${i}` } });

  for (let i = 0; i < guessesMax; i++) expect((await guess(i)).status).toBe(401);
  expect(await guess(guessesMax)).toMatchObject({ status: 429, headers: { 'retry-after': expect.any(String) } });
});
