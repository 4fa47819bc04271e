import { expect, test } from 'vitest';
import { servingSystem } from '../../test/rigs/servingSystem.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

function membersOf(subject: SimulatedSystem): string[] {
  return subject
    .leaders()
    .flatMap(({ members }) => members.map(({ id }) => id.split('#')[0]!))
    .sort();
}

test('a new member with a full disk is skipped if another peer can take the place', () => {
  for (const isStuck of [0, 1]) {
    const subject = servingSystem(21, 5);
    const members = membersOf(subject);
    const spare = ['a', 'b', 'c', 'd', 'e'].filter((name) => !members.includes(name));
    const leader = subject.leaders()[0]!.leader.split('#')[0];
    subject.universe.hosts.get(spare[isStuck]!)!.disk.isFull = true;
    const lost = members.find((name) => name !== leader)!;
    subject.crash(subject.universe.hosts.get(lost)!);
    const other = spare[1 - isStuck]!;
    subject.universe.runFor(240_000, () => membersOf(subject).includes(other));
    expect(membersOf(subject)).toContain(other);
  }
});
