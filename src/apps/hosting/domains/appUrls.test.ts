import { expect, test } from 'vitest';
import { addressesWith } from './appUrls.ts';

test('an application with a domain has its public address', () => {
  const domain = 'shop.example.org';
  const app = (address: string, domains: string[]) => ({
    name: 'shop',
    services: [{ path: '/', domains }],
    ingresses: [{ address }],
  });
  expect(addressesWith(app('0.0.0.0:80', [domain]), [], true)).toEqual([`http://${domain}`]);
  expect(addressesWith(app('0.0.0.0:80', [domain]), [{ domain }], false)).toEqual([`https://${domain}`]);
  const local = 'http://shop.localhost:8080';
  expect(addressesWith(app('127.0.0.1:8080', [domain]), [], true)).toEqual([`http://${domain}:8080`, local]);
  expect(addressesWith(app('127.0.0.1:8080', []), [], true)).toEqual([local]);
});
