import { expect, test } from 'vitest';
import { defaultSettings } from '../management/autopilot/index.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
const tenMinutesMs = 600_000;
const borders = ['', 'b', 'c', 'd'];

test('a copy that stays says which rule holds it, and moves once the policy lifts that rule', () => {
  const loops = { copies: 3, mergeBytesMax: 0, copiedBytesPerHourMax: 1 } as const;
  const subject = new SimulatedSystem({ seed: 1, peers: 3, reads: 'lease', loops });
  const put = (key: string, value: Uint8Array): void =>
    void subject.ask({ kind: 'put', key, value, ...always }, 5_000, () => undefined);
  subject.universe.runFor(4_000);
  for (const at of borders.slice(1)) {
    subject.ask({ kind: 'border', at }, 5_000, () => undefined);
    subject.universe.runFor(4_000);
  }
  for (const from of borders) put(`${from}0`, new Uint8Array(1_000));
  subject.universe.runFor(4_000);
  const newcomer = subject.join()!.name;
  subject.universe.runFor(tenMinutesMs);

  const cellsWith = (peer: string) =>
    subject.leaders().filter(({ members }) => members.some(({ id }) => id.startsWith(`${peer}#`)));
  expect(cellsWith(newcomer).map(({ from }) => from)).toEqual([]);
  const { cell, leader } = subject.leaders()[0]!;
  const follower = subject.hosts.map(({ name }) => name).find((name) => name !== newcomer && !leader.startsWith(name))!;
  const reasons = subject.whyNot(follower, { kind: 'move', cell, peer: newcomer });
  expect(reasons.find((line) => line.startsWith('member'))).toMatch(
    /^member: cell .* becomes a member instead of .*\? No: the loops have copied \S+ \S+ in the last hour, of 1 kB that the policy allows\.$/,
  );

  subject.setPolicy({ copiedBytesPerHourMax: defaultSettings.copiedBytesPerHourMax });
  subject.universe.runFor(tenMinutesMs);
  expect(cellsWith(newcomer).length).toBeGreaterThan(0);
});
