import { expect, test } from 'vitest';
import { CellsRig, RigClient, type RigPeer } from '../../../test/fixtures/rigs/cellsRig.ts';
import { logCheckMs } from './limits.ts';

test('one peer begins a system and serves alone', () => {
  const rig = new CellsRig(1);
  rig.addAll('a');
  const client = new RigClient(rig, 'client');
  rig.until(2_000, () => client.acknowledged.length >= 100 && client.reads >= 100);
  expect(rig.problems).toEqual([]);
});

test('with two peers one votes and the other is a learner', () => {
  const rig = new CellsRig(2);
  rig.addAll('ab');
  rig.until(5_000, () => rig.peer('b').report?.role === 'learner');
  expect(rig.leader?.learners).toHaveLength(1);
  expect(rig.problems).toEqual([]);
});

test('a cell grows to three members while it serves', () => {
  const rig = new CellsRig(3);
  rig.addAll('a');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(500);
  rig.add('b');
  rig.add('c');
  rig.until(10_000, () => rig.leader?.members.length === 3 && rig.leader.survivesFailures === 1);
  const before = client.acknowledged.length;
  rig.until(2_000, () => client.acknowledged.length > before + 50);
  expect(rig.problems).toEqual([]);
});

test('when the leader dies another takes over within two seconds, and the old one comes back', () => {
  const rig = new CellsRig(4);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const old = rig.leaderPeer!;
  old.host.crash();
  const before = client.acknowledged.length;
  rig.until(2_000, () => client.acknowledged.length > before + 10);
  old.host.start();
  rig.until(5_000, () => old.report?.role === 'follower' && old.report.applied >= rig.leader!.applied - 20);
  expect(rig.problems).toEqual([]);
});

test('a new leader does not report its cell as lost before it has followers', () => {
  const rig = new CellsRig(7);
  rig.addAll('abc');
  rig.universe.runFor(1_000);
  const old = rig.leaderPeer!;
  const said: (number | undefined)[] = [];
  rig.universe.network.setConditions({ latencyMs: 10 });
  old.host.crash();
  for (let round = 0; round < 3_000 && !said.includes(0); round++) {
    rig.universe.runFor(1);
    for (const { report } of rig.peers) if (report?.role === 'leader') said.push(report.survivesFailures);
  }
  expect(new Set(said)).toEqual(new Set([undefined, 0]));
  expect(rig.problems).toEqual([]);
});

test('a write whose caller has given up is not logged', () => {
  const rig = new CellsRig(6);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  client.timeoutMs = 0;
  rig.universe.runFor(500);
  const before = client.acknowledged.length;
  const applied = rig.leader!.applied;
  rig.universe.runFor(1_000);
  expect([client.acknowledged.length, rig.leader!.applied]).toEqual([before, applied]);
  client.timeoutMs = 5_000;
  rig.until(2_000, () => client.acknowledged.length > before + 10);
  expect(rig.problems).toEqual([]);
});

test('a leader that is cut off stops serving before another one starts', () => {
  const rig = new CellsRig(5);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const old = rig.leaderPeer!;
  const others = rig.peers.filter((peer) => peer !== old).map(({ host }) => host);
  for (const other of others) rig.universe.network.cut(old.host, other);
  const before = client.acknowledged.length;
  rig.until(3_000, () => client.acknowledged.length > before + 10);
  rig.universe.network.heal();
  rig.until(3_000, () => old.report?.role === 'follower');
  expect(rig.problems).toEqual([]);
});

test('a member that stays dead is replaced, without its disk', () => {
  const rig = new CellsRig(6);
  rig.addAll('abcd');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(500);
  const outsider = rig.peers.find(({ report }) => report === undefined)!;
  const lost = rig.peers.find((peer) => peer !== rig.leaderPeer && peer !== outsider)!;
  lost.host.crash();
  rig.setStatus(lost.name, 'dead');
  rig.until(10_000, () => rig.leader?.members.some(({ id }) => id === outsider.id) === true);
  expect(rig.leader!.members).toHaveLength(3);
  lost.host.start();
  rig.setStatus(lost.name, 'alive');
  rig.until(5_000, () => lost.report === undefined);
  const before = client.acknowledged.length;
  rig.until(2_000, () => client.acknowledged.length > before + 10);
  expect(rig.problems).toEqual([]);
});

test('a leaving leader hands over the lead and can stop', () => {
  const rig = new CellsRig(7);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(500);
  const leaving = rig.leaderPeer!;
  rig.setStatus(leaving.name, 'leaving');
  rig.until(10_000, () => leaving.hasVacated);
  expect(rig.leader!.members).toHaveLength(1);
  leaving.host.crash();
  const before = client.acknowledged.length;
  rig.until(2_000, () => client.acknowledged.length > before + 10);
  expect(rig.problems).toEqual([]);
});

test('a peer that leaves while a snapshot arrives can stop, even if the source has no copy any more', () => {
  const rig = new CellsRig(12, { policy: { checkpointBytes: 2_000 } });
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(3_000);
  const source = rig.leaderPeer!;
  const lost = rig.peers.find((peer) => peer !== source)!;
  lost.host.crash();
  const newcomer = rig.add('d');
  rig.setStatus(lost.name, 'dead');
  while (newcomer.report === undefined) rig.universe.runFor(0.5);
  // The snapshot was offered, but no row has arrived yet.
  rig.universe.runFor(1);
  source.host.restart({ isWiped: true });
  lost.host.start();
  rig.setStatus(source.name, 'left');
  rig.setStatus(lost.name, 'alive');
  rig.setStatus(newcomer.name, 'leaving');
  rig.until(60_000, () => newcomer.hasVacated);
  const before = client.acknowledged.length;
  rig.until(5_000, () => client.acknowledged.length > before + 10);
  expect(rig.problems).toEqual([]);
});

test('a learner that is not needed any more can delete its copy, even if its source does not lead any more', () => {
  const rig = new CellsRig(13);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const old = rig.leaderPeer!;
  const lost = rig.peers.find((peer) => peer !== old)!;
  lost.host.crash();
  const learner = rig.add('d');
  rig.setStatus(lost.name, 'dead');
  while (learner.report === undefined) rig.universe.runFor(0.5);
  lost.host.start();
  for (const { host } of rig.peers) {
    if (host !== old.host && host !== learner.host) rig.universe.network.cut(old.host, host);
  }
  // The next leader sees the lost member alive again before it has fetched anything from the learner.
  while (rig.leaderPeer === undefined || rig.leaderPeer === old) rig.universe.runFor(0.5);
  rig.setStatus(lost.name, 'alive');
  rig.universe.network.heal();
  rig.until(5_000, () => old.report?.role === 'follower');
  expect(learner.report?.role).toBe('learner');
  rig.until(5_000, () => learner.report === undefined);
  const before = client.acknowledged.length;
  rig.until(2_000, () => client.acknowledged.length > before + 10);
  expect(rig.problems).toEqual([]);
});

test('after a power failure of all peers every acknowledged write is there', () => {
  const rig = new CellsRig(8);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  for (const { host } of rig.peers) host.crash();
  for (const { host } of rig.peers) host.start();
  const acknowledged = client.acknowledged.slice();
  rig.until(5_000, () => client.acknowledged.length > acknowledged.length + 10);
  for (const name of acknowledged) expect(rig.leaderPeer!.state!.executed.has(name)).toBe(true);
  expect(rig.problems).toEqual([]);
});

test('a replica with a damaged journal fetches everything again before it votes', () => {
  // A high limit avoids a checkpoint, so that the damaged records are needed.
  const rig = new CellsRig(9, { policy: { checkpointBytes: 1e9 } });
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const hurt = rig.peers.find((peer) => peer !== rig.leaderPeer)!;
  hurt.host.crash();
  expect(hurt.host.disk.corruptRecord()).toBe(true);
  hurt.host.start();
  rig.until(5_000, () => hurt.report?.role === 'follower' && hurt.report.durable > rig.leader!.durable - 50);
  expect(hurt.report!.counters.snapshotsInstalled).toBe(1);
  client.isStopped = true;
  expect(rig.problems).toEqual([]);
});

test('with quorum reads the leader asks the other members before it answers', () => {
  const rig = new CellsRig(10, { policy: { reads: 'quorum' } });
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.until(2_000, () => client.reads > 100);
  expect(rig.leader!.counters.readsByLease).toBe(0);
  expect(rig.problems).toEqual([]);
});

test('a member that was replaced and added again ignores the journal records of its first membership', () => {
  const rig = new CellsRig(21, { policy: { checkpointBytes: 1e9 } });
  rig.addAll('abcd');
  const client = new RigClient(rig, 'client');
  rig.until(60_000, () => client.acknowledged.length > 2_000);
  const back = rig.peers.find((peer) => peer !== rig.leaderPeer && peer.report?.role === 'follower')!;
  const replace = (lost: RigPeer, by: RigPeer): void => {
    lost.host.crash();
    rig.setStatus(lost.name, 'dead');
    rig.until(10_000, () => rig.leader?.members.some(({ id }) => id === by.id) === true);
  };
  replace(back, rig.peers.find(({ report }) => report === undefined)!);
  back.host.start();
  rig.setStatus(back.name, 'alive');
  rig.until(5_000, () => back.report === undefined);
  replace(rig.peers.find((peer) => peer !== rig.leaderPeer && peer !== back)!, back);
  rig.until(5_000, () => back.report?.role === 'follower');
  back.host.crash();
  back.host.start();
  rig.until(5_000, () => back.report !== undefined);
  expect(back.report?.role).toBe('follower');
  expect(rig.problems).toEqual([]);
});

test("a leader that got the address of a dead member does not count its own messages as that member's answers", () => {
  const rig = new CellsRig(77);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const leader = rig.leaderPeer!;
  const others = rig.peers.filter((peer) => peer !== leader);
  for (const { host } of others) host.crash();
  const peers = rig.peers.map(({ info }) => ({ ...info, address: leader.host.address }));
  leader.membership!.emit.view({ systemId: 'any', self: leader.id, number: 0, peers });
  rig.universe.runFor(2_000);
  const { reads } = client;
  const written = client.acknowledged.length;
  rig.universe.runFor(2_000);
  expect([client.reads, client.acknowledged.length]).toEqual([reads, written]);
  expect(leader.report).toMatchObject({ hasLease: false });
});

test('a leader with a full disk hands over to a member with space, and keeps the lead while all disks are full', () => {
  const rig = new CellsRig(78);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const leader = rig.leaderPeer!;
  leader.host.disk.isFull = true;
  rig.until(10_000, () => rig.leaderPeer !== undefined && rig.leaderPeer !== leader);
  const written = client.acknowledged.length;
  rig.universe.runFor(1_000);
  expect(client.acknowledged.length).toBeGreaterThan(written + 20);
  const { epoch } = rig.leader!;
  for (const { host } of rig.peers) host.disk.isFull = true;
  rig.universe.runFor(1_000);
  const { reads } = client;
  rig.universe.runFor(10_000);
  expect(rig.leader?.epoch).toBe(epoch);
  expect(client.reads).toBeGreaterThan(reads + 1_000);
  for (const { host } of rig.peers) host.disk.isFull = false;
  rig.universe.runFor(3_000);
  const then = client.acknowledged.length;
  rig.universe.runFor(1_000);
  expect(client.acknowledged.length).toBeGreaterThan(then + 20);
  expect(rig.problems).toEqual([]);
});

test('a leader that hears only one of four others gives way to members that hear each other', () => {
  const rig = new CellsRig(79, { policy: { replicas: 5, memberDeadMs: 600_000 } });
  rig.addAll('abcde');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const leader = rig.leaderPeer!;
  const [, second, third, last] = rig.peers.filter((peer) => peer !== leader);
  last!.host.crash();
  for (const other of [second!, third!]) {
    rig.universe.network.cutOneWay(leader.host, other.host);
    rig.universe.network.cutOneWay(other.host, leader.host);
  }
  rig.until(5_000, () => rig.leaderPeer !== leader);
  const written = client.acknowledged.length;
  rig.universe.runFor(2_000);
  expect(client.acknowledged.length).toBeGreaterThan(written + 20);
  expect(rig.problems).toEqual([]);
});

test('a small cell trims a long log of small entries, and takes no checkpoint while it is idle', () => {
  const rig = new CellsRig(3, { policy: { checkpointBytes: 1e9 } });
  rig.addAll('a');
  const client = new RigClient(rig, 'client');
  rig.until(logCheckMs / 2, () => client.acknowledged.length >= 5_000);
  client.isStopped = true;
  const before = rig.leader!.counters.checkpoints;

  rig.universe.runFor(3 * logCheckMs);

  expect(rig.leader!.counters.checkpoints).toBe(before + 1);
  expect(rig.problems).toEqual([]);
});
