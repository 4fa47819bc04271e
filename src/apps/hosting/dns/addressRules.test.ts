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
  const input = { peers, given: [], owners: {}, seen: new Set(), ...more };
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

/** A peer with an advertised IPv4 address, and two IPv6 addresses on its interfaces. */
function dual(name: string, n: number, given: string[] = []) {
  const onInterfaces = [`203.0.113.${n}`, `2001:db8::${n}`, `2001:db8::${n}:2`];
  return peer(name, `203.0.113.${n}`, { host: { ...host, publicAddresses: { given, onInterfaces } } });
}

const servingWith = (peers, seen: string[], more = {}) =>
  addresses(planAfter(servingMs, peers, { seen: new Set(seen), ...more }).serving).join(' ');

test('for each family the policy comes first, then the option, then the advertised address', () => {
  const peers = [dual('a', 1, ['203.0.113.11', '2001:db8::11']), dual('b', 2, ['2001:db8::12'])];

  expect(servingWith(peers, ['2001:db8::1'], { given: ['a=203.0.113.21'] })).toBe(
    '203.0.113.21 2001:db8::11 203.0.113.2 2001:db8::12',
  );
});

test('a system without AAAA records of its peers gets none', () => {
  expect(servingWith([dual('a', 1), dual('b', 2)], ['203.0.113.1', '2001:db8::200'])).toBe('203.0.113.1 203.0.113.2');
  expect(servingWith([peer('a', '[2001:db8::1]')], [], { given: ['a=203.0.113.1'] })).toBe('203.0.113.1');
});

test('an address of an interface is managed once it was in the records, and a new peer gets its first one', () => {
  const seen = ['203.0.113.1', '2001:db8::1:2', '203.0.113.2'];

  expect(servingWith([dual('a', 1), dual('b', 2), dual('c', 3)], seen)).toBe(
    '203.0.113.1 2001:db8::1:2 203.0.113.2 203.0.113.3 2001:db8::3',
  );
  expect(servingWith([dual('a', 1)], [], { owners: { '2001:db8::1:2': 'a' } })).toBe('203.0.113.1 2001:db8::1:2');
});

test('a dead peer without a report leaves both families after the usual delay, and keeps its addresses', () => {
  const peers = [dual('a', 1), { ...b, isAlive: false, host: undefined }];
  const owners = { '203.0.113.2': 'b', '2001:db8::2': 'b' };
  const plan = planAfter(goneMs, peers, { owners });

  expect(planAfter(goneMs - 1_000, peers, { owners }).withdrawn).toEqual([]);
  expect([addresses(plan.withdrawn), plan.abandoned]).toEqual([['203.0.113.2', '2001:db8::2'], []]);
});
