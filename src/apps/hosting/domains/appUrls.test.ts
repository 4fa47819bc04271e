import { expect, test } from 'vitest';
import { domainUrlsOf, mainUrlsOf, urlsOf } from './appUrls.ts';

function shop(ingress: string, services: readonly object[], more = {}) {
  const all = services.map((service) => ({ name: 'web', path: '/', domains: [], ...service }));

  return { name: 'shop', services: all, ingresses: [{ peer: 'a', address: ingress }], ...more };
}

test('only an issued certificate makes an address HTTPS, also that of a wildcard', () => {
  const app = shop('0.0.0.0:80', [{ domains: ['a.example.org', 'example.org'] }]);
  const certificates = [
    { domain: '*.example.org', expiresMs: 1 },
    { domain: 'example.org', expiresMs: 0, problem: 'refused' },
  ];

  expect(urlsOf(app, certificates)).toEqual(['https://a.example.org', 'http://example.org']);
  expect(domainUrlsOf(app, certificates)[1].certificate.problem).toBe('refused');
});

test('the shortest path comes first, and the address of another owner is left out', () => {
  const services = [
    { name: 'api', path: '/api', domains: ['example.org'], extraAddresses: [{ domain: 'b.example.org', path: '/' }] },
    { domains: ['example.org'] },
  ];
  const app = shop('0.0.0.0:8080', services, { conflicts: [{ address: 'b.example.org', owner: 'blog' }] });

  expect(urlsOf(app, [])).toEqual(['http://example.org:8080', 'http://example.org:8080/api']);
});

test.each([
  ['without a domain', shop('0.0.0.0:80', [{}]), ['http://shop.localhost']],
  [
    'on loopback',
    shop('127.0.0.1:81', [{ domains: ['example.org'] }]),
    ['http://example.org:81', 'http://shop.localhost:81'],
  ],
  ['not for a worker', shop('0.0.0.0:80', [{ path: '' }]), []],
  ['not without an ingress', shop('', [{}]), []],
])('the name below localhost is shown %s', (_, app, urls) => {
  expect(urlsOf(app, [])).toEqual(urls);
});

test('a message has the main address, and the local one where that works', () => {
  const services = [{ domains: ['example.org', 'www.example.org'] }];
  const local = 'http://shop.localhost:8080';

  expect(mainUrlsOf(shop('0.0.0.0:80', services), [], true)).toEqual(['http://example.org']);
  expect(mainUrlsOf(shop('127.0.0.1:8080', services), [], true)).toEqual(['http://example.org:8080', local]);
  expect(mainUrlsOf(shop('127.0.0.1:8080', services), [], false)).toEqual(['http://example.org:8080']);
  expect(mainUrlsOf(shop('127.0.0.1:8080', [{}]), [], false)).toEqual([local]);
});
