import { expect, test } from 'vitest';
import {
  levelHint,
  type PeerInfo,
  type PeerStatus,
  PeersWithoutData,
  PeerVersions,
  type View,
  withoutDataHint,
} from '../../../foundation/membership/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import type { CellHint } from '../../../store/cell/index.ts';
import { Absences } from '../../index.ts';
import { peerReports, withoutHidden } from './peerReports.ts';

const hourMs = 3_600_000;

function viewOf(peers: Readonly<Record<string, PeerStatus>>): View {
  const infos = Object.entries(peers).map(([id, status]): PeerInfo => {
    const addresses = { address: '', redis: '', http: '', zone: '', host: '' };
    return { id, name: id.split('#')[0]!, seat: id, status, revision: 1, generation: 1, cut: 0, ...addresses };
  });
  return { systemId: '1', self: infos[0]!.id, number: 0, peers: infos };
}

/** The reports of a peer that has seen these views at these times, and a cell with these members. */
function seen(
  views: readonly (readonly [atMs: number, peers: Parameters<typeof viewOf>[0]])[],
  members: string[],
  withoutData = new PeersWithoutData(),
  versions = new PeerVersions(),
) {
  const absences = new Absences();
  for (const [atMs, peers] of views) absences.update(viewOf(peers), atMs);
  const cell = { members: members.map((id) => ({ id, address: '' })), learners: [] } as unknown as CellHint;
  const facts = { versions, withoutData, absences };
  const state = { view: viewOf(views.at(-1)![1]), cells: [cell], replicas: [], ...facts };
  return (nowMs: number) => peerReports(state, nowMs);
}

function shown(peers: ReturnType<typeof peerReports>): readonly [ids: string[], hidden: number] {
  const report = withoutHidden({ peers } as unknown as StatusReport);
  return [report.peers.map(({ id }) => id), report.hiddenPeers];
}

test('a peer that is dead or has left is hidden after an hour, and shown again after it returns', () => {
  const at = seen([[1_000, { 'a#1': 'alive', 'b#1': 'dead', 'c#1': 'left', 'd#1': 'suspected' }]], ['a#1']);
  expect(shown(at(hourMs))).toEqual([['a#1', 'b#1', 'c#1', 'd#1'], 0]);
  expect(shown(at(hourMs + 1_000))).toEqual([['a#1', 'd#1'], 2]);
  const back = seen(
    [
      [0, { 'a#1': 'alive', 'b#1': 'dead' }],
      [hourMs, { 'a#1': 'alive', 'b#1': 'alive' }],
      [hourMs + 1, { 'a#1': 'alive', 'b#1': 'dead' }],
    ],
    ['a#1'],
  );
  expect(shown(back(hourMs + 2))).toEqual([['a#1', 'b#1'], 0]);
});

test('a peer without data is hidden as soon as it is dead or has left, unless it has started again with data', () => {
  const withoutData = new PeersWithoutData();
  withoutData.learn(withoutDataHint({ id: 'b#1', generation: 1 }, 1));
  withoutData.learn(withoutDataHint({ id: 'c#1', generation: 7 }, 1));
  const at = seen([[0, { 'a#1': 'alive', 'b#1': 'dead', 'c#1': 'dead' }]], ['a#1'], withoutData);
  expect(shown(at(0))).toEqual([['a#1', 'c#1'], 1]);
});

test('a dead member of a cell is never hidden', () => {
  const at = seen([[0, { 'a#1': 'alive', 'b#1': 'dead' }]], ['a#1', 'b#1']);
  expect(shown(at(100 * hourMs))).toEqual([['a#1', 'b#1'], 0]);
});

test('of several peers with the same name all but the newest are marked as replaced', () => {
  const replaced = (at: ReturnType<typeof seen>) => at(3).flatMap((peer) => (peer.isReplaced ? [peer.id] : []));
  expect(replaced(seen([[0, { 'a#1': 'alive', 'b#1': 'dead', 'b#2': 'alive' }]], []))).toEqual(['b#1']);
  const bothDead = seen(
    [
      [0, { 'a#1': 'alive', 'b#1': 'dead', 'b#2': 'alive' }],
      [2, { 'a#1': 'alive', 'b#1': 'dead', 'b#2': 'dead' }],
    ],
    [],
  );
  expect(replaced(bothDead)).toEqual(['b#1']);
});

test('a dead peer that announced no version is not shown as 0.1.0 in a system that has no such peers', () => {
  const versions = new PeerVersions();
  const versionOfDead = () => seen([[0, { 'a#1': 'alive', 'b#1': 'dead' }]], [], undefined, versions)(0)[1]!.version;
  expect(versionOfDead()).toBe('0.1.0');
  versions.learn(levelHint(2));
  expect(versionOfDead()).toBe('');
});
