import { expect, test } from 'vitest';
import type { AppReport } from '../../management/httpApi/index.ts';
import { addressesWith } from './appAddress.ts';
import { sinceMsOf } from './appLogs.ts';
import { isolationWarning, liveText } from './rollout.ts';

test('an application with a domain has its public address', () => {
  const domain = 'shop.example.org';
  const app = (address: string, domains: string[]) =>
    ({ name: 'shop', services: [{ path: '/', domains }], ingresses: [{ address }] }) as unknown as AppReport;
  expect(addressesWith(app('0.0.0.0:80', [domain]), [], true)).toEqual([`http://${domain}`]);
  expect(addressesWith(app('0.0.0.0:80', [domain]), [{ domain }], false)).toEqual([`https://${domain}`]);
  const local = 'http://shop.localhost:8080';
  expect(addressesWith(app('127.0.0.1:8080', [domain]), [], true)).toEqual([`http://${domain}:8080`, local]);
  expect(addressesWith(app('127.0.0.1:8080', []), [], true)).toEqual([local]);
});

test('an application has no address while no ingress is open', () => {
  const services = [{ path: '/', domains: ['shop.example.org'] }];
  const app = { release: 1, releases: [], services, ingresses: [{ address: '' }] } as unknown as AppReport;
  expect(liveText(app, addressesWith(app, [], true))).toMatch(/^v1 is live\nNo peer has an open ingress/);
});

test('--since takes a duration or a time in UTC', () => {
  const nowMs = Date.parse('2026-12-21T03:00Z');
  for (const text of ['90m', '1h30m', '2026-12-21T01:30', '2026-12-21 01:30:00.000', '2026-12-21T02:30+01:00'])
    expect(sinceMsOf(text, nowMs)).toBe(nowMs - 5_400_000);
  for (const text of ['', '5', 'yesterday', '2026-13-01'])
    expect(() => sinceMsOf(text, nowMs)).toThrow(/Invalid option --since/);
});

test('a deployment names the peers on which it has no isolation', () => {
  const on = (peer, isolation) => ({ peer, isolation, state: 'ready' });
  const instances = [on('c', 'none'), on('a', 'none'), on('a', 'none'), on('b', 'jail')];

  expect(isolationWarning({ name: 'shop', instances })).toContain('shop runs without isolation on a, c.');
  expect(isolationWarning({ name: 'shop', instances: [on('b', 'jail')] })).toBeUndefined();
});
