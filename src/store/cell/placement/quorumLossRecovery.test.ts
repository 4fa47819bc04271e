import { expect, test } from 'vitest';
import { CellsRig, RigClient, type RigPeer } from '../../../../test/fixtures/rigs/cellsRig.ts';
import { encode } from '../../../foundation/base/index.ts';
import { cellHint } from '../cellHint.ts';

/** The answer to a recovery request. */
function requestRescue(rig: CellsRig, peer: RigPeer, consent?: string) {
  peer.rescue(consent);
  rig.universe.runFor(10);
  return peer.losses.at(-1)!;
}

/** A cell of three members of which two are dead, and the third one knows it. */
function ruin(seed: number): { readonly rig: CellsRig; readonly client: RigClient; readonly left: RigPeer } {
  const rig = new CellsRig(seed);
  rig.addAll('abc');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const left = rig.peers.find((peer) => peer !== rig.leaderPeer)!;
  for (const peer of rig.peers) {
    if (peer === left) continue;
    peer.host.crash();
    rig.setStatus(peer.name, 'dead');
  }
  return { rig, client, left };
}

test('no member can continue alone while a majority is there, with or without consent', () => {
  const rig = new CellsRig(1);
  rig.addAll('abc');
  const peer = rig.peer('b');
  expect(requestRescue(rig, peer)).toMatchObject({ ok: false, error: expect.stringContaining('is not lost') });
  rig.peer('c').host.crash();
  rig.setStatus('c', 'dead');
  expect(requestRescue(rig, peer, 'I give up everything')).toMatchObject({ ok: false });
  expect(rig.problems).toEqual([]);
});

test.each([1, 2])(
  'the last of three members continues after consent to the data loss, and new members join it (seed %i)',
  (seed) => {
    const { rig, client, left } = ruin(seed);
    rig.universe.runFor(3_000);
    const before = client.acknowledged.length;
    const told = requestRescue(rig, left);
    const sentence = told.ok ? told.value.sentence : '';
    const lost = rig.peers.filter((peer) => peer !== left).map(({ id }) => id);
    for (const id of lost) expect(sentence).toContain(id);
    requestRescue(rig, left, `${sentence}.`);
    rig.universe.runFor(3_000);
    expect(client.acknowledged.length).toBe(before);
    requestRescue(rig, left, sentence);
    rig.until(5_000, () => client.acknowledged.length > before + 20);
    expect(left.report).toMatchObject({ role: 'leader', members: [{ id: left.id }] });
    left.host.crash();
    left.host.start();
    rig.add('d');
    rig.add('e');
    rig.tellView();
    rig.until(20_000, () => rig.leader?.members.length === 3);
    const then = client.acknowledged.length;
    rig.until(5_000, () => client.acknowledged.length > then + 20);
    expect(rig.problems).toEqual([]);
  },
);

test('a copy from before a split cannot be used: it would end the other part, which is alive', () => {
  const { rig, left } = ruin(3);
  const nobody = { members: [], learners: [], degrees: [], leader: '', leaderAddress: '', isFull: false };
  const upper = { ...nobody, cell: 'upper', epoch: left.report!.epoch + 1, from: 'm', to: undefined };
  left.membership!.emit.hint({ topic: 'cell/upper', version: 1, bytes: encode(cellHint, upper) });
  const told = requestRescue(rig, left);
  expect(requestRescue(rig, left, told.ok ? told.value.sentence : '')).toMatchObject({
    ok: false,
    error: expect.stringContaining('before the last split'),
  });
  expect(left.report).toMatchObject({ members: { length: 3 } });
});

/** Two of five members are left, and one of them lacks the latest entries. */
function lagging(seed: number): { readonly rig: CellsRig; readonly behind: RigPeer; readonly ahead: RigPeer } {
  const rig = new CellsRig(seed, { policy: { replicas: 5, memberDeadMs: 600_000 } });
  rig.addAll('abcde');
  const client = new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  const leader = rig.leaderPeer!;
  const [behind, ahead] = rig.peers.filter((peer) => peer !== leader);
  const others = [...rig.peers.filter((peer) => peer !== behind).map(({ host }) => host), client.host];
  rig.universe.network.partition([[behind!.host], others]);
  rig.universe.runFor(2_000);
  for (const peer of rig.peers) {
    if (peer === behind || peer === ahead) continue;
    peer.host.crash();
    rig.setStatus(peer.name, 'dead');
  }
  rig.universe.network.heal();
  rig.universe.runFor(3_000);
  return { rig, behind: behind!, ahead: ahead! };
}

test('of the remaining members the one with the most entries continues, and the others follow it', () => {
  const { rig, behind, ahead } = lagging(4);
  expect(requestRescue(rig, behind)).toMatchObject({
    ok: false,
    error: expect.stringContaining(`${ahead.id} may have a newer copy`),
  });
  const told = requestRescue(rig, ahead);
  requestRescue(rig, ahead, told.ok ? told.value.sentence : '');
  rig.until(20_000, () => rig.leader?.leader === ahead.id && behind.report?.epoch === rig.leader.epoch);
  expect(rig.problems).toEqual([]);
});

test('a member with a damaged copy counts as lost: only the dead members could repair it', () => {
  const { rig, left } = ruin(5);
  const damaged = rig.peers.find((peer) => peer !== left)!;
  damaged.host.disk.corruptRecord();
  damaged.host.start();
  rig.setStatus(damaged.name, 'alive');
  rig.universe.runFor(3_000);
  const told = requestRescue(rig, left);
  expect(told).toMatchObject({ ok: true });
  requestRescue(rig, left, told.ok ? told.value.sentence : '');
  rig.add('d');
  rig.tellView();
  rig.until(30_000, () => rig.leader?.members.length === 3 && damaged.report?.role === 'follower');
  expect(rig.problems).toEqual([]);
});

/** The member `a` and the learner `b`. */
function pair(seed: number): { readonly rig: CellsRig; readonly learner: RigPeer } {
  const rig = new CellsRig(seed);
  rig.addAll('ab');
  rig.until(5_000, () => rig.peer('b').report?.role === 'learner');

  return { rig, learner: rig.peer('b') };
}

test('the second of two peers continues with all but the newest writes', () => {
  const { rig, learner } = pair(6);
  const client = new RigClient(rig, 'client');
  rig.until(5_000, () => client.acknowledged.length > 20);
  const { chosen } = rig.leader!;
  rig.universe.runFor(600);
  rig.peer('a').host.crash();
  expect(requestRescue(rig, learner)).toMatchObject({ ok: false, error: expect.stringContaining('is not lost') });

  rig.setStatus('a', 'dead');
  learner.host.crash();
  learner.host.start();
  rig.universe.runFor(1_000);
  const { sentence, index } = requestRescue(rig, learner).value;
  expect(index).toBeGreaterThanOrEqual(chosen);

  const before = client.acknowledged.length;
  requestRescue(rig, learner, sentence);
  rig.until(5_000, () => client.acknowledged.length > before);
  expect(learner.report).toMatchObject({ role: 'leader', members: [{ id: learner.id }] });
});

test('CELL-27: the second of two peers keeps its copy when it returns before the leader has noticed that', () => {
  const { rig, learner } = pair(7);
  learner.host.crash();
  rig.setStatus('b', 'dead');
  rig.universe.runFor(2_000);

  learner.host.start();
  rig.universe.runFor(2_000);
  expect(learner.report?.role).toBe('learner');
  expect(rig.problems).toEqual([]);
});

test('a leader reports a learner until that has a copy', () => {
  const rig = new CellsRig(8);
  rig.addAll('a');
  rig.add('b').host.crash();
  rig.tellView();
  rig.until(5_000, () => rig.leader?.repairs === `copying to ${rig.peer('b').id}`);

  rig.peer('b').host.start();
  rig.until(5_000, () => rig.leader?.repairs === '');
  expect(rig.peer('b').report?.role).toBe('learner');
});
