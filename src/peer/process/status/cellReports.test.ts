import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type PeerInfo, PeersWithoutData, PeerVersions, type View } from '../../../foundation/membership/index.ts';
import { type CellHint, sharedDomains } from '../../../store/cell/index.ts';
import { Absences, type PeerState } from '../../index.ts';
import { cellReports } from './cellReports.ts';
import { PeerLookup } from './peerLookup.ts';

type Replica = PeerState['replicas'][number];

/** A view with these peers, all alive. The first one is the peer that reports. */
function viewOf(names: string, stands: readonly Pick<PeerInfo, 'zone' | 'host'>[] = []): View {
  const peers = names.split(' ').map((name, i): PeerInfo => {
    const { zone, host } = stands[i] ?? { zone: '', host: name };
    const generation = { revision: 0, generation: 0, cut: 0, status: 'alive' } as const;
    return { id: `${name}#1`, name, address: '', redis: '', http: '', seat: name, zone, host, ...generation };
  });
  return { systemId: '1', self: peers[0]!.id, number: 0, peers };
}

function membersOf(names: string) {
  return names.split(' ').map((name) => ({ id: `${name}#1`, address: '' }));
}

function hintOf(members: string, leader: string): CellHint {
  const range = { from: '', to: undefined };
  const about = { cell: '1', epoch: 1, degrees: [], learners: [], leaderAddress: '', isFull: false };
  return { ...about, ...range, members: membersOf(members), leader: `${leader}#1` };
}

/** The report of a peer about a cell that it has a replica of. */
function told(view: View, hint: CellHint, copy: Pick<Replica, 'role' | 'leader' | 'voters'>, expelled = '') {
  const replica = { ...hint, repairs: '', transactions: {}, counters: {}, ...copy } as unknown as Replica;
  const known = { versions: new PeerVersions(), absences: new Absences(), withoutData: new PeersWithoutData() };
  return cellReports({ view, cells: [hint], replicas: [replica], ...known }, (name) => name === expelled).cells[0]!;
}

test('an expelled member is not reported as away', () => {
  const copy = { role: 'leader', leader: 'a#1', voters: undefined } as const;
  expect(told(viewOf('a'), hintOf('a b c', 'a'), copy, 'b').repairs).toEqual(['b is expelled', 'c is away']);
});

test('a learner reports the leader from the hint', () => {
  const copy = { role: 'learner', leader: '', voters: undefined } as const;
  expect(told(viewOf('b a'), hintOf('a', 'a'), copy)).toMatchObject({ leader: 'a', survivesFailuresNow: 0 });
});

test('a learner lists itself, and says so while its copy is incomplete', () => {
  const hint = { ...hintOf('a', 'a'), learners: membersOf('b') };
  const reportAs = (role) => told(viewOf('b a'), hint, { role, leader: '', voters: undefined, learners: [] } as never);

  expect(reportAs('learner')).toMatchObject({ learners: ['b'], repairs: [] });
  expect(reportAs('installing').repairs).toEqual(['copying to this peer']);
});

test('a candidate or a former leader reports no leader, and failures are counted by voters, not by peers that are alive', () => {
  const view = viewOf('c a b');
  const hint = hintOf('a b c', 'c');
  const candidate = { role: 'candidate', leader: 'c#1', voters: ['c#1'] } as const;
  expect(told(view, hint, candidate)).toMatchObject({ leader: '', survivesFailuresNow: -1 });
  expect(told(view, hint, { ...candidate, role: 'damaged', leader: '' }).leader).toBe('');
  expect(told(view, hint, { ...candidate, role: 'leader', voters: ['a#1', 'c#1'] })).toMatchObject({
    leader: 'c',
    survivesFailuresNow: 0,
  });
});

test('a leader whose followers are dead is not reported as the leader', () => {
  const copy = { role: 'leader', leader: 'c#1', voters: ['c#1'] } as const;
  const { peers, ...view } = viewOf('c a b');
  const [c, ...others] = peers;
  const alone = { ...view, peers: [c!, ...others.map((peer) => ({ ...peer, status: 'dead' as const }))] };
  expect(told(alone, hintOf('a b c', 'c'), copy)).toMatchObject({ leader: '', survivesFailuresNow: -1 });
});

test('checking only a few peers finds the same shared failure domains as checking all', async () => {
  const stand = fc.record({ zone: fc.constantFrom('', 'east', 'west', 'north'), host: fc.constantFrom('1', '2', '3') });
  const names = Array.from({ length: 12 }, (_, i) => (i % 3 === 2 ? `p${i - 1}/2` : `p${i}`));
  const stands = fc.array(stand, { minLength: names.length, maxLength: names.length });
  await fc.assert(
    fc.property(stands, fc.subarray(names, { minLength: 1, maxLength: 7 }), fc.subarray(names), (all, some, dead) => {
      const { peers, ...view } = viewOf(names.join(' '), all);
      const seen = peers.map((peer): PeerInfo => (dead.includes(peer.name) ? { ...peer, status: 'dead' } : peer));
      const members = membersOf(some.join(' '));
      expect(new PeerLookup({ ...view, peers: seen }).crowding(members)).toEqual(sharedDomains(members, seen));
    }),
  );
});

test('the replicas of a cell are the target of the system, and no fewer than its members while that is unknown', () => {
  const known = { versions: new PeerVersions(), absences: new Absences(), withoutData: new PeersWithoutData() };
  const state = { view: viewOf('a b c d e'), replicas: [], ...known };
  const replicasOf = (members: string, replicaTarget?: number): number =>
    cellReports({ ...state, cells: [hintOf(members, 'a')], replicaTarget }).cells[0]!.replicas;
  expect([replicasOf('a b c', 5), replicasOf('a', 1), replicasOf('a b c d e')]).toEqual([5, 1, 5]);
});
