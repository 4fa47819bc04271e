import { expect, test } from 'vitest';
import { PeersWithoutData, PeerVersions } from '../../foundation/membership/index.ts';
import { Absences, type PeerState } from '../../peer/index.ts';
import { viewDisagreements } from './viewAgreement.ts';

type Status = 'alive' | 'suspected' | 'dead' | 'leaving' | 'left';

function witness(name: string, self: string, statuses: Readonly<Record<string, Status>>) {
  const addresses = { address: '', redis: '', http: '', zone: '', host: '' };
  const peers = Object.entries(statuses).map(([id, status]) => ({
    id,
    status,
    name: id.split('#')[0]!,
    seat: '',
    revision: 1,
    generation: 1,
    cut: 0,
    ...addresses,
  }));
  const state: PeerState = {
    view: { systemId: '1', self, number: 0, peers },
    replicas: [],
    cells: [],
    versions: new PeerVersions(),
    absences: new Absences(),
    withoutData: new PeersWithoutData(),
  };
  return { name, state };
}

test('peers that see each other as present agree, even if other peers are dead or have left', () => {
  const all: Record<string, Status> = { 'a#1': 'alive', 'b#1': 'dead', 'b#2': 'leaving', 'c#1': 'left' };
  expect(viewDisagreements([witness('a', 'a#1', all), witness('b', 'b#2', all)])).toEqual([]);
});

test('reports peers that see a running peer as dead, do not know it, or belong to no system', () => {
  const buried = witness('a', 'a#1', { 'a#1': 'alive', 'b#1': 'dead' });
  const unheard = witness('b', 'b#1', { 'b#1': 'alive' });
  expect(viewDisagreements([buried, unheard])).toEqual([
    'MEM-2: to a, which runs, b, which runs too, is dead',
    'MEM-2: to b, which runs, a, which runs too, is unknown',
  ]);
  expect(viewDisagreements([{ name: 'a', state: undefined }])).toEqual(['MEM-2: a belongs to no system']);
});
