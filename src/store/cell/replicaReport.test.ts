import { expect, test } from 'vitest';
import { CellsRig, RigClient, type RigPeer } from '../../../test/fixtures/rigs/cellsRig.ts';
import { tolerableFailures } from './placement/failureDomains.ts';

/** How many failures the cell tolerates according to this peer; undefined while it cannot tell. */
function said({ report }: RigPeer): number | undefined {
  return report?.voters && tolerableFailures(report, report.voters);
}

/** A cell of three members that has served for a while. The copy of one follower is damaged. */
function hurtOneOf(rig: CellsRig): { readonly hurt: RigPeer; readonly others: readonly RigPeer[] } {
  rig.addAll('abc');
  new RigClient(rig, 'client');
  rig.universe.runFor(3_000);
  expect(rig.peers.map(said)).toEqual([1, 1, 1]);
  const hurt = rig.peers.find((peer) => peer !== rig.leaderPeer)!;
  hurt.host.crash();
  const isDamaged = ['x', '~x'].some((from) => hurt.host.disk.damageRow({ from, to: `${from}~` }));
  expect(isDamaged).toBe(true);
  return { hurt, others: rig.peers.filter((peer) => peer !== hurt) };
}

test('a cell is reported unavailable if one member is away, one is damaged, and one campaigns in vain', () => {
  const rig = new CellsRig(31);
  const { hurt, others } = hurtOneOf(rig);
  const [away, left] = others;
  away!.host.crash();
  hurt.host.start();
  rig.universe.runFor(5_000);
  expect([hurt.report?.role, left!.report?.role]).toEqual(['damaged', 'candidate']);
  expect([said(hurt), said(left!)]).toEqual([-1, -1]);
  away!.host.start();
  rig.until(10_000, () => rig.peers.every((peer) => said(peer) === 1));
  expect(rig.problems).toEqual([]);
});

test('a damaged member counts again when its copy is repaired, and not before', () => {
  const rig = new CellsRig(31);
  const { hurt, others } = hurtOneOf(rig);
  rig.universe.runFor(1_000);
  hurt.host.start();
  let checks = 0;
  rig.until(10_000, () => {
    const told = others.map(said);
    if (hurt.report?.role === 'follower') return true;
    checks++;
    expect(told).toEqual([0, 0]);
    return false;
  });
  expect(checks).toBeGreaterThan(0);
  rig.until(1_000, () => rig.peers.every((peer) => said(peer) === 1));
  expect(rig.problems).toEqual([]);
});

test('the cell is not reported as lost during a leader change or a restart of all members', () => {
  const rig = new CellsRig(7);
  rig.addAll('abc');
  rig.universe.runFor(1_000);
  rig.leaderPeer!.host.crash();
  const told = new Set<number | undefined>();
  const listen = (): void => {
    for (let round = 0; round < 300; round++) {
      rig.universe.runFor(5);
      for (const peer of rig.peers) told.add(said(peer));
    }
  };
  listen();
  for (const { host } of rig.peers) if (host.isRunning) host.crash();
  for (const { host } of rig.peers) host.start();
  listen();
  expect(told).toEqual(new Set([undefined, 0, 1]));
  expect(rig.problems).toEqual([]);
});

test('a cell with full disks tolerates no failure, but is not lost, because it can be read', () => {
  const rig = new CellsRig(78);
  rig.addAll('abc');
  new RigClient(rig, 'client');
  rig.universe.runFor(1_000);
  for (const { host } of rig.peers) host.disk.isFull = true;
  rig.until(5_000, () => rig.peers.every((peer) => said(peer) === 0));
  for (const { host } of rig.peers) host.disk.isFull = false;
  rig.until(5_000, () => rig.peers.every((peer) => said(peer) === 1));
  expect(rig.problems).toEqual([]);
});

test('a leader does not count a member that is still receiving its copy', () => {
  const rig = new CellsRig(12, { policy: { checkpointBytes: 4_096 } });
  rig.addAll('abc');
  new RigClient(rig, 'client');
  rig.universe.runFor(300);
  const leader = rig.leaderPeer!;
  const back = rig.peers.find((peer) => peer !== leader)!;
  back.host.crash();
  // Its missing entries are not in any log any more when it comes back.
  rig.universe.runFor(1_000);
  rig.universe.network.setConditions({ latencyMs: 10 });
  back.host.start();
  const told = new Set<number | undefined>();
  rig.until(2_000, () => {
    if (back.report?.counters.snapshotsInstalled === 1) return true;
    told.add(said(leader));
    return false;
  });
  expect(told).toEqual(new Set([0]));
  rig.until(1_000, () => said(leader) === 1);
  expect(rig.problems).toEqual([]);
});
