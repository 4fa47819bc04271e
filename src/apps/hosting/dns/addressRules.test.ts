import { expect, test } from 'vitest';
import { AddressRules, changeOf } from './addressRules.ts';
import { goneMs, servingMs } from './limits.ts';

const host = { ingress: '0.0.0.0:80', isLeaving: false };
const peer = (name, ip, more = {}) => ({ name, address: `${ip}:7401`, isAlive: true, isHanging: false, host, ...more });
const a = peer('a', '203.0.113.1');
const b = peer('b', '203.0.113.2');
const addresses = (all) => all.map(({ address }) => address);

function planAfter(ms: number, peers, more = {}) {
  const rules = new AddressRules();
  const input = { peers, given: [], owners: {}, ...more };
  for (let nowMs = 0; nowMs < ms; nowMs += 1_000) rules.plan({ ...input, nowMs });

  return rules.plan({ ...input, nowMs: ms });
}

test('a short absence or return changes nothing', () => {
  expect(planAfter(servingMs - 1_000, [a, { ...b, isAlive: false }])).toMatchObject({ serving: [], withdrawn: [] });
});

test('DNS-1: the address of a dead peer is removed, and a foreign one stays', () => {
  const plan = planAfter(goneMs, [a, { ...b, isAlive: false }]);
  const change = changeOf(plan, 'A', ['203.0.113.2', '203.0.113.200']);

  expect([addresses(change.added), addresses(change.removed)]).toEqual([['203.0.113.1'], ['203.0.113.2']]);
});

test('DNS-2: the last address of a type stays', () => {
  const plan = planAfter(goneMs, [peer('a', '[2001:db8::1]'), { ...b, isAlive: false }]);

  expect(changeOf(plan, 'A', ['203.0.113.2'])).toBeUndefined();
});

test('an address stays while another peer of its machine serves', () => {
  expect(planAfter(goneMs, [a, peer('c', '203.0.113.1', { isAlive: false })]).withdrawn).toEqual([]);
});

test('a former address is removed', () => {
  const { withdrawn } = planAfter(servingMs, [a], { owners: { '203.0.113.8': 'a', '203.0.113.9': 'z' } });

  expect(withdrawn.map(({ reason }) => reason)).toEqual(['its address has changed', 'it has left the system']);
});

test('a private address is published only if the policy gives it', () => {
  const peers = [peer('a', '10.0.0.1'), peer('b', '192.168.0.2'), peer('c', 'c.example.org')];
  const plan = planAfter(servingMs, peers, { given: ['b=192.168.0.2'] });

  expect([addresses(plan.serving), plan.unknown]).toEqual([['192.168.0.2'], ['a', 'c']]);
});
