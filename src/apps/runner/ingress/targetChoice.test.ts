import { expect, test } from 'vitest';
import { route } from '../../../../test/fixtures/rigs/ingressRig.ts';
import { Affinity } from './sessionAffinity.ts';
import { choose } from './targetChoice.ts';

const local = (inFlight, latencyMs) => ({
  release: 1,
  isReady: true,
  affinityKey: 'a',
  tracker: { inFlight, latencyMs },
});
const remote = (peer, roundTripMs) => ({
  peer,
  roundTripMs,
  release: 1,
  affinityKeys: [peer],
  tracker: { inFlight: 0, latencyMs: 0 },
});

/** The peers that get any of 200 requests. */
function chosen(here, others, headers = {}, way = route) {
  const request = { url: '/', headers };
  const candidates = { here, others, affinity: new Affinity(request, route), owner: undefined };
  const peers = Array.from({ length: 200 }, () => choose(request, way, candidates).target.peer ?? 'here');
  return [...new Set(peers)].sort();
}

test.each([{}, { 'user-agent': 'Mozilla/5.0' }])(
  'a nearby instance is preferred to an idle distant one (%o)',
  (headers) => {
    expect(chosen([local(30, 10)], [remote('b', 80)], headers)).toEqual(['here']);
    expect(chosen([], [remote('b', 80), remote('c', 20), remote('d', 22)], headers)).toEqual(['c', 'd']);
  },
);

test('a distant instance gets requests that would wait longer nearby than the way takes', () => {
  expect(chosen([local(30, 300)], [remote('b', 80)])).toEqual(['b']);
  expect(chosen([local(1, 3_000)], [remote('b', 80)])).toEqual(['here']);
});

test('a peer without a working path is chosen only if there is no other', () => {
  expect(chosen([local(30, 3_000)], [remote('b', Number.POSITIVE_INFINITY)])).toEqual(['here']);
  expect(chosen([], [remote('b', Number.POSITIVE_INFINITY)])).toEqual(['b']);
});

test('a client stays with its instance, however far away', () => {
  expect(chosen([local(0, 1)], [remote('b', 80)], { cookie: 'selfman-instance-web=b' })).toEqual(['b']);
});

test('the instance beside the data is preferred until it is busy, or out of reach', () => {
  const atB = { ...route, home: { peer: 'b', isHere: false } };
  const withOpen = (inFlight) => ({ ...remote('b', 2), tracker: { inFlight, latencyMs: 0 } });
  const browser = { 'user-agent': 'Mozilla/5.0' };

  expect(chosen([local(0, 1)], [withOpen(2), remote('c', 2)], {}, atB)).toEqual(['b']);
  expect(chosen([local(0, 1)], [withOpen(3)], {}, atB)).toEqual(['here']);
  expect(chosen([local(0, 1)], [withOpen(0)], browser, atB)).toEqual(['b']);
  expect(chosen([local(0, 1)], [withOpen(1)], browser, atB)).toContain('here');
  expect(chosen([local(0, 1)], [remote('b', Number.POSITIVE_INFINITY)], {}, atB)).toEqual(['here']);
  expect(chosen([local(2, 1)], [withOpen(0)], {}, { ...route, home: { peer: 'a', isHere: true } })).toEqual(['here']);
});
