import { expect, test } from 'vitest';
import { seen, seenPeer } from '../../../../test/fixtures/rigs/seenSystem.ts';
import { quarantineKeptMs } from '../limits.ts';
import { decide } from '../loop.ts';
import { activeIn, type Quarantine, quarantinesAfter } from '../quarantine/quarantines.ts';
import { quarantineLoop } from './quarantine.ts';

const begin = { kind: 'quarantine', peer: 'b', cause: 'it flaps', peersMax: 1 } as const;
const end = { kind: 'readmit', peer: 'b', cause: '' } as const;
const active = quarantinesAfter(begin, 0);

/** Returns the manager's action. Each letter is a peer. */
function actionFor({ peers = 'abc', dead = '', harmful = '', all = [] as readonly Quarantine[], wallMs = 0 }) {
  const manager = { replicas: 3, bands: new Map(), returns: new Map() };
  const seenPeers = [...peers].map((id) => seenPeer(id, 0, { isAlive: !dead.includes(id) }));
  const quarantine = { all, members: new Set(peers), harmful: new Map([...harmful].map((id) => [id, 'it flaps'])) };

  return decide(quarantineLoop, { ...seen(seenPeers, [], { manager }), wallMs, quarantine }).proposal?.action;
}

test('QUAR-1: a harmful peer is quarantined only if enough healthy ones stay', () => {
  expect(actionFor({ harmful: 'b' })).toEqual(begin);
  expect(actionFor({ harmful: 'b', peers: 'ab' })).toBeUndefined();
  expect(actionFor({ harmful: 'b', dead: 'c' })).toBeUndefined();
  expect(actionFor({ harmful: 'bc', all: active, peers: 'abcde' })).toBeUndefined();
  expect(actionFor({ harmful: 'bc', all: active, peers: 'abcdefghijklmnopqrst' })).toMatchObject({ peer: 'c' });
});

test('QUAR-1: an action from an outdated list does not exceed the limit', () => {
  expect(quarantinesAfter({ ...begin, peer: 'c' }, 0, active)).toEqual(active);
});

test('a quarantine ends when its period and the symptom are over, or the peer has left', () => {
  expect(actionFor({ all: active, wallMs: 299_000 })).toBeUndefined();
  expect(actionFor({ all: active, wallMs: 300_000, harmful: 'b' })).toBeUndefined();
  expect(actionFor({ all: active, wallMs: 300_000 })?.kind).toBe('readmit');
  expect(actionFor({ all: active, peers: 'acd' })?.kind).toBe('readmit');
});

test('the periods grow, and start anew after a day', () => {
  let all: readonly Quarantine[] = [];

  for (const minutes of [5, 15, 60, 60]) {
    all = quarantinesAfter(begin, 0, all);
    expect(activeIn(all)).toMatchObject([{ untilMs: minutes * 60_000 }]);
    all = quarantinesAfter(end, 0, all);
  }

  expect(quarantinesAfter(begin, quarantineKeptMs, all)).toMatchObject([{ count: 1 }]);
});
