import { expect, test } from 'vitest';
import { textOfBytes } from '../foundation/base/index.ts';
import type { SimulatedHost } from '../foundation/world/simulated/index.ts';
import type { Decision } from '../management/autopilot/index.ts';
import type { Answer, Command } from '../store/command/index.ts';
import { systemRecords } from '../store/records/index.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

function systemOf(seed: number, peers: number, memberDeadMs: number): SimulatedSystem {
  const system = new SimulatedSystem({ seed, peers, reads: 'lease', memberDeadMs });
  const hasAll = (): boolean => system.isWhole() && sizesIn(system).join() === (peers < 5 ? '3,3' : '5,5');
  system.universe.runFor(120_000, hasAll);
  expect(hasAll()).toBe(true);
  return system;
}

function sizesIn(system: SimulatedSystem): number[] {
  return system.allLeaders().map(({ members }) => members.length);
}

/** Runs for a time, and returns the smallest number of members that a cell had meanwhile. */
function fewestMembers(system: SimulatedSystem, forMs: number): number {
  let fewest = Number.POSITIVE_INFINITY;
  for (let ms = 0; ms < forMs; ms += 250) {
    system.universe.runFor(250);
    fewest = Math.min(fewest, ...sizesIn(system));
  }
  return fewest;
}

function hostOf(system: SimulatedSystem, id: string): SimulatedHost {
  return system.hosts.find(({ name }) => id.startsWith(`${name}#`))!;
}

function repairsIn(system: SimulatedSystem): Decision[] {
  const range = {
    from: systemRecords.decisions.numbered(0).key,
    to: systemRecords.decisions.numbered(1_000).key,
    rowsMax: 1_000,
    bytesMax: 1e6,
  };
  const command: Command = { kind: 'range', ...range, isDown: false, withValues: true };
  let answer: Answer | undefined;
  system.askRecords(system.serving(0)!, command, 5_000, (reply) => {
    if (reply !== 'lost' && reply.kind === 'done') answer = reply.answer;
  });
  system.universe.runFor(5_000, () => answer !== undefined);
  const rows = answer?.kind === 'rows' ? answer.rows : [];
  return rows.map(({ value }) => JSON.parse(textOfBytes(value)) as Decision).filter(({ loop }) => loop === 'repair');
}

test('AUTO-4: cells keep five members while a peer joins, and when one is back after a long absence', () => {
  const system = systemOf(1, 5, 600_000);
  const away = system.hosts[4]!;
  system.kill(away);
  expect(fewestMembers(system, 70_000)).toBe(5);
  system.start(away);
  system.join();
  expect(fewestMembers(system, 40_000)).toBe(5);
});

test('CELL-25: a peer that leads right after its start keeps the five members', () => {
  const system = systemOf(2, 5, 600_000);
  for (const host of system.hosts) system.kill(host);
  for (const host of system.hosts) system.start(host);
  expect(fewestMembers(system, 15_000)).toBe(5);
});

test('a repair is recorded as done when it is committed, and a requested move is no repair', () => {
  const system = systemOf(3, 4, 2_000);
  const { cell, from, leader, members } = system.leaders()[0]!;
  const follower = members.find(({ id }) => id !== leader)!.id;
  const outsider = system.hosts.find((host) => members.every(({ id }) => hostOf(system, id) !== host))!;
  const before = repairsIn(system).length;
  system.ask({ kind: 'arrange', at: from, wish: { kind: 'move', from: follower, to: outsider.name } }, 9_000, () => 0);
  system.universe.runFor(10_000);
  expect(system.leaders()[0]!.members.map(({ id }) => id)).not.toContain(follower);
  expect(repairsIn(system)).toHaveLength(before);
  system.kill(outsider);
  system.universe.runFor(15_000);
  expect(repairsIn(system).slice(before)).toContainEqual(
    expect.objectContaining({ state: 'done', action: expect.objectContaining({ cell, added: [follower] }) }),
  );
});

test('a repair that is proposed without a majority is not recorded as done', () => {
  const system = systemOf(4, 5, 2_000);
  const { cell, from, leader } = system.leaders()[0]!;
  system.ask({ kind: 'arrange', at: from, wish: { kind: 'degree', prefix: '', replicas: 3 } }, 9_000, () => 0);
  system.universe.runFor(10_000);
  const before = repairsIn(system).length;
  const [dead, stuck] = system.leaders()[0]!.members.filter(({ id }) => id !== leader);
  system.kill(hostOf(system, dead!.id));
  system.universe.runFor(1_000);
  hostOf(system, stuck!.id).disk.slowness = 1e9;
  system.universe.runFor(20_000);
  const ofCell = repairsIn(system)
    .slice(before)
    .filter(({ action }) => 'cell' in action && action.cell === cell);
  expect(ofCell.map(({ state }) => state)).toEqual(['begun']);
});
