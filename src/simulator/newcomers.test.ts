import { expect, test } from 'vitest';
import { servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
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

test('a newcomer that was stuck is asked again soon if no other peer can take the place', () => {
  const subject = servingSystem(1, 2);
  const late = subject.join()!;
  subject.universe.runFor(10_000, () => subject.witnesses().at(-1)?.view !== undefined);

  late.disk.isFull = true;
  subject.universe.runFor(70_000);
  expect(membersOf(subject)).toEqual(['a']);

  late.disk.isFull = false;
  subject.universe.runFor(30_000, () => subject.isWhole());
  expect(membersOf(subject)).toEqual(['a', 'b', 'c']);
});

test('learners become members although all peers stall for over a second all the time', () => {
  const subject = servingSystem(1, 1);
  const { universe } = subject;
  subject.join();
  subject.join();

  for (const host of subject.hosts) {
    const stall = (): void => {
      const stallMs = universe.random.between(1_000, 2_000);
      host.stall(stallMs);
      universe.after(stallMs + 100, stall);
    };
    universe.after(100, stall);
  }

  universe.runFor(40_000, () => subject.isWhole());
  expect(membersOf(subject)).toEqual(['a', 'b', 'c']);
});
