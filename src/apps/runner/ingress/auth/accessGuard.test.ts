import { expect, test, vi } from 'vitest';
import { ask, hello, Instance, Place, say } from '../../../../../test/fixtures/rigs/ingressRig.ts';

const visitor = { 'x-forwarded-for': '203.0.113.9' };
const login = { authorization: `Basic ${btoa('ann:secret')}` };
const logins = [{ name: 'ann', secret: 'secret' }];

/** Loopback is a trusted proxy, so a header can stand for a visitor. */
async function ingressWith(route = {}, proxies = ['127.0.0.1']) {
  const place = await Place.start([await Instance.start(hello)], [{ domains: ['shop.test'], ...route }], undefined, {
    proxies,
  });
  const statusAt = async (host: string, headers = {}) =>
    (await ask(place.port, { headers: { host, ...headers } })).status;

  return { place, statusAt };
}

test('an application answers only at its own names, and at its local name only on the machine (NAME-1)', async () => {
  const { statusAt } = await ingressWith({ domains: ['shop.test', 'named.localhost'] });

  for (const host of ['shop.test', 'shop.localhost', 'SHOP.localhost.:80', 'named.localhost'])
    expect(await statusAt(host), host).toBe(200);
  for (const host of ['shop', 'shop.example.org', 'shop.a.localhost']) expect(await statusAt(host), host).toBe(404);

  expect(await statusAt('shop.test', visitor)).toBe(200);
  for (const host of ['shop.localhost', 'named.localhost']) expect(await statusAt(host, visitor), host).toBe(404);
});

test('a proxy that the policy does not name cannot make its visitors local (NAME-1)', async () => {
  const { statusAt } = await ingressWith({}, []);

  for (const header of ['x-forwarded-for', 'x-real-ip', 'forwarded'])
    expect(await statusAt('shop.localhost', { [header]: '127.0.0.1' })).toBe(404);
});

test('one application does not reach another by its local name (NAME-1)', async () => {
  const { place, statusAt } = await ingressWith();
  place.ingress.access.isOfApplication = async () => true;

  expect([await statusAt('shop.localhost'), await statusAt('shop.test')]).toEqual([403, 200]);
});

test('an inherited name is public', async () => {
  const { statusAt } = await ingressWith({ inheritedNames: ['shop.example.org'] });

  expect([await statusAt('shop.example.org', visitor), await statusAt('shop.example.com')]).toEqual([200, 404]);
});

test('before its migration an application keeps all names, and those in use are reported', async () => {
  const { place, statusAt } = await ingressWith();
  const line = (client, host) => `web GET / 200 1 ms client=${client} host=${host} instance=web.1`;
  const log = [line('::1', 'shop.localhost'), line('::1', 'other.test'), line('::1', 'Shop.old.test:80')];
  place.ingress.servedNames.host = { readLog: () => log, onChange() {} };
  place.ingress.follow([
    { app: 'shop', service: 'web', path: '/', domains: [], release: 1, others: [], hasUnknownNames: true },
  ]);

  for (const host of ['shop.new.test', 'shop.new.test']) expect(await statusAt(host, visitor)).toBe(200);

  const names = ['shop.new.test', 'shop.old.test'];
  await vi.waitFor(() => expect(place.ingress.servedNames.report).toEqual([{ app: 'shop', names }]));
});

test('a password is neither requested nor taken over public plain HTTP', async () => {
  const { place, statusAt } = await ingressWith({ logins });
  const upgrade = ['Connection: Upgrade', 'Upgrade: websocket', 'X-Forwarded-For: 203.0.113.9'];

  expect([await statusAt('shop.test', visitor), await statusAt('shop.test', { ...visitor, ...login })]).toEqual([
    403, 403,
  ]);
  expect(await say(place.port, 'GET / HTTP/1.1', 'Host: shop.test', ...upgrade)).toMatch(/^HTTP\/1.1 403/);

  expect(await statusAt('shop.test', { ...visitor, ...login, 'x-forwarded-proto': 'https' })).toBe(200);
  expect([await statusAt('shop.test'), await statusAt('shop.test', login)]).toEqual([401, 200]);

  const allowing = await ingressWith({ logins, allowsPlainHttp: true });
  expect(await allowing.statusAt('shop.test', { ...visitor, ...login })).toBe(200);
});

test('only its local name leads to a private copy (COPY-1)', async () => {
  const { statusAt } = await ingressWith({ isPrivate: true });

  expect([await statusAt('shop.test'), await statusAt('shop.localhost')]).toEqual([403, 200]);
});
