import { expect, test } from 'vitest';
import { loginWindowMs, publicConnectionsMax, publicFailuresMax, publicShareMax } from '../core/limits.ts';
import { PublicClients } from './publicClients.ts';

const from = (host: string) => ({ host, network: host });

test('TOKEN-3: failed logins block their address for the rest of a minute, and no other', () => {
  let nowMs = 0;
  const clients = new PublicClients(() => nowMs);
  const first = clients.admit(from('203.0.113.1'));

  for (let i = 0; i < publicFailuresMax; i++) {
    expect(first.isBlocked).toBe(false);
    first.onFailedLogin();
  }

  const states = () => ['203.0.113.1', '203.0.113.2'].map((host) => clients.admit(from(host)).isBlocked);
  expect(states()).toEqual([true, false]);

  nowMs = loginWindowMs;
  expect(states()).toEqual([false, false]);
});

test('one address gets only a share of the connections', () => {
  const clients = new PublicClients();
  const admitted = (host: string) =>
    Array.from({ length: publicConnectionsMax }, () => clients.admit(from(host))).filter(Boolean);

  const own = admitted('203.0.113.1');
  expect(own).toHaveLength(publicShareMax);
  expect([2, 3, 4, 5, 6, 7].flatMap((i) => admitted(`203.0.113.${i}`))).toHaveLength(
    publicConnectionsMax - publicShareMax,
  );

  own[0].onClose();
  expect(admitted('203.0.113.1')).toHaveLength(1);
});
