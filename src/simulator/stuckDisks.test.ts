import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';

test.each([31, 32, 33, 34])('a member with a full disk does not prevent another one from leading, seed %i', (seed) => {
  const subject = servingSystem(seed);
  const { universe } = subject;
  const leader = subject.leaders()[0]!.leader.split('#')[0]!;
  const [sound, full] = ['a', 'b', 'c'].filter((name) => name !== leader);
  universe.hosts.get(full!)!.disk.isFull = true;
  subject.crash(universe.hosts.get(leader)!);
  universe.runFor(3_000);
  subject.start(universe.hosts.get(leader)!);
  universe.runFor(3_000);
  const beganMs = universe.nowMs;
  expect(answerOf(ask(subject, put('k', 'v'), sound))).toMatchObject({ kind: 'ok' });
  expect(universe.nowMs - beganMs).toBeLessThan(1_000);
});

test('a peer that cannot read which cells it has ends, so that others can take its place', () => {
  const subject = servingSystem(9);
  ask(subject, put('a', '1'));
  const hurt = subject.hosts.find(({ name }) => !subject.leaderReport()!.leader.startsWith(name))!;
  subject.crash(hurt);
  expect(hurt.disk.damageRow({ from: 'c', to: 'd' })).toBe(true);
  subject.start(hurt);
  subject.universe.runFor(2_000);
  expect(hurt.isRunning).toBe(false);
  expect(answerOf(ask(subject, put('a', '2')))).toMatchObject({ kind: 'ok' });
  expect(problems(subject)).toEqual([]);
});
