import { expect, test } from 'vitest';
import { mainUrlsOf } from '../../apps/hosting/index.ts';
import type { AppReport } from '../../management/httpApi/index.ts';
import { sinceMsOf } from './appLogs.ts';
import { isolationWarning, liveText } from './rollout.ts';

test('an application has no address while no ingress is open', () => {
  const services = [{ path: '/', domains: ['shop.example.org'] }];
  const app = { release: 1, releases: [], services, ingresses: [{ address: '' }] } as unknown as AppReport;
  expect(liveText(app, mainUrlsOf(app, [], true))).toMatch(/^v1 is live\nNo peer has an open ingress/);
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
