import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ask, certificate, Instance, Place, route } from '../../../../test/fixtures/rigs/ingressRig.ts';
import { cloudflareNetworks } from '../links/cloudflareNetworks.ts';
import { isNetwork } from '../links/networks.ts';
import { TrustedProxies } from './trustedProxies.ts';

const headers = {
  'x-forwarded-for': '203.0.113.1, 203.0.113.7:4711, 203.0.113.200',
  'x-forwarded-proto': 'https',
  'x-forwarded-host': 'shop.example.org',
  'x-forwarded-port': '443',
  'x-real-ip': '203.0.113.1',
  x_real_ip: '203.0.113.1',
  forwarded: 'for=203.0.113.1',
};

async function behind(proxies: readonly string[]): Promise<Place> {
  const instance = await Instance.start((request, response) =>
    response.end(JSON.stringify(Object.keys(headers).map((name) => request.headers[name] ?? ''))),
  );
  return Place.start([instance], [route], undefined, { proxies, isRedirected: true });
}

test('a client cannot forge its address', async () => {
  const { text } = await ask((await behind(['203.0.113.0/24'])).port, { headers });
  expect(JSON.parse(text)).toEqual(['127.0.0.1', 'http', 'shop.test', '', '127.0.0.1', '', '']);
});

test('a trusted proxy names the client and its scheme, so a request with TLS is not redirected again', async () => {
  const { port, ingress } = await behind(['127.0.0.1', '203.0.113.128/25']);
  ingress.certificates.follow([certificate], {});
  const seen = ['203.0.113.7', 'https', 'shop.example.org', '443', '203.0.113.7', '', ''];
  expect(JSON.parse((await ask(port, { headers })).text)).toEqual(seen);
  expect(await ask(port)).toMatchObject({ status: 308, headers: { location: 'https://shop.test/' } });
});

test('every text that counts as a network can be used as one', async () => {
  const texts = ['2001:db8::/32', '203.0.113.7', 'example.org', '203.0.113.0/33', '203.0.113.0/', ''];
  expect(texts.filter(isNetwork)).toEqual(texts.slice(0, 2));
  const address = fc.oneof(fc.ipV4(), fc.ipV6(), fc.string());
  const network = fc.tuple(address, fc.nat(140)).map((parts) => parts.join('/'));
  const property = fc.property(fc.oneof(address, network).filter(isNetwork), (text) => {
    expect(() => new TrustedProxies([text])).not.toThrow();
  });
  await fc.assert(property, { seed: 1 });
});

test('the scheme wss of a trusted proxy counts as https', async () => {
  const { port } = await behind(['127.0.0.1']);
  const { text } = await ask(port, { headers: { ...headers, 'x-forwarded-proto': 'wss' } });
  expect(JSON.parse(text)[1]).toBe('https');
});

test('the proxies of the policy come and go, and those of the option stay', () => {
  const proxies = new TrustedProxies(['203.0.113.1']);
  const trusted = () => ['203.0.113.1', '::ffff:203.0.113.200'].map((address) => proxies.isTrusted(address));

  proxies.follow(['203.0.113.128/25', 'a-later-word']);
  expect(trusted()).toEqual([true, true]);

  proxies.follow([]);
  expect(trusted()).toEqual([true, false]);
});

test('each network of Cloudflare names the client, but no other host', () => {
  const proxies = new TrustedProxies();
  proxies.follow(['cloudflare']);

  const origins = cloudflareNetworks.map((network) =>
    proxies.originOf({ headers: { ...headers, host: 'shop.test' }, socket: { remoteAddress: network.split('/')[0] } }),
  );
  expect(origins).toEqual(
    Array(22).fill({ address: '203.0.113.200', scheme: 'https', host: 'shop.test', isProxied: true }),
  );
});

test('a Worker at Cloudflare cannot choose its client', () => {
  const proxies = new TrustedProxies();
  const [sender, worker] = cloudflareNetworks.map((network) => network.split('/')[0]);
  proxies.follow(['cloudflare']);

  const request = { headers: { 'x-forwarded-for': `203.0.113.1, ${worker}` }, socket: { remoteAddress: sender } };
  expect(proxies.originOf(request).address).toBe(worker);
});
