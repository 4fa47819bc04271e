import { expect, test } from 'vitest';
import type { PeerInfo } from '../../../foundation/membership/index.ts';
import { isLastPeer } from './leaveOutcome.ts';

function peers(all: Readonly<Record<string, PeerInfo['status']>>): PeerInfo[] {
  const common = { address: '', redis: '', http: '', zone: '', host: '', seat: '' };
  return Object.entries(all).map(([name, status]) => ({ ...common, id: `${name}#1`, name, status }) as PeerInfo);
}

test('a peer that has left, is dead or is leaving cannot take over', () => {
  expect(isLastPeer({ self: 'a#1', peers: peers({ a: 'alive' }) })).toBe(true);
  expect(isLastPeer({ self: 'a#1', peers: peers({ a: 'alive', b: 'left', c: 'dead', d: 'leaving' }) })).toBe(true);
  expect(isLastPeer({ self: 'a#1', peers: peers({ a: 'leaving', b: 'suspected' }) })).toBe(false);
});

test('an additional peer thread can hand over to the first peer of its process, but not the other way round', () => {
  const both = peers({ a: 'alive', 'a/2': 'alive' });
  expect(isLastPeer({ self: 'a/2#1', peers: both })).toBe(false);
  expect(isLastPeer({ self: 'a#1', peers: both })).toBe(true);
});
