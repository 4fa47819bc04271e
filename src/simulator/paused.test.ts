import { expect, test } from 'vitest';
import { answerOf, ask, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../foundation/base/index.ts';
import { checkOptions } from '../peer/process/core/options.ts';
import { beatMs } from '../store/cell/limits.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

const pauseMs = 3_000;

/**
 * Pauses the machine of the leader, so that both its clocks stop, while the others write. Returns for how many
 * milliseconds the leader then reads the old value.
 */
function oldReadsMs(subject: SimulatedSystem): number {
  ask(subject, put('k', 'old'));
  const leader = subject.hosts.find(({ name }) => subject.leaderReport()!.leader.startsWith(name))!;
  const other = subject.hosts.find((host) => host !== leader)!;
  // A paused machine receives no packets either.
  subject.universe.network.partition([[leader], subject.hosts.filter((host) => host !== leader)]);
  leader.stall(pauseMs, { isAsleep: true });
  const endMs = subject.nowMs + pauseMs;
  ask(subject, put('k', 'new'), other.name);
  subject.universe.run(endMs);
  leader.clock.jump(-pauseMs);
  subject.universe.network.heal();
  let lastOldMs = 0;
  for (let afterMs = 0; afterMs < 1_000; afterMs += 5) {
    const told = (reply: Parameters<typeof answerOf>[0]): void => {
      const answer = answerOf(reply) as { readonly value?: Uint8Array };
      if (String(answer.value) === String(bytesOfText('old'))) lastOldMs = subject.nowMs - endMs;
    };
    subject.ask({ kind: 'get', key: 'k' }, 1_000, told, leader.name);
    subject.universe.runFor(5);
  }
  return lastOldMs;
}

test('with --reads lease, a paused leader reads old values until it hears from another member', () => {
  expect(oldReadsMs(servingSystem(1))).toBeLessThan(beatMs + 20);
});

test.for([1, 2, 3])('by default a paused leader reads no old value (seed %i)', (seed) => {
  const { reads } = checkOptions({ name: 'a', data: 'a' }).value;
  const subject = new SimulatedSystem({ seed, peers: 3, reads });
  subject.universe.runFor(4_000);

  expect(oldReadsMs(subject)).toBe(0);
});

test('peers that all stall again and again keep their leaders, and still replace a dead one', () => {
  const subject = servingSystem(3);
  const leaders = new Set<string>();
  for (let round = 0; round < 40; round++) {
    subject.hosts[round % 3]!.stall(subject.universe.random.between(500, 1_200));
    subject.universe.runFor(1_500);
    if (round >= 10)
      for (const { cell, leader, ballot } of subject.allLeaders()) leaders.add(`${cell} ${leader} ${ballot.n}`);
  }
  expect(leaders.size).toBe(subject.allLeaders().length);
  subject.crash(subject.hosts.find(({ name }) => subject.leaders()[0]!.leader.startsWith(`${name}#`))!);
  const crashedMs = subject.nowMs;
  expect(answerOf(ask(subject, put('k', 'v')))).toMatchObject({ kind: 'ok' });
  expect(subject.nowMs - crashedMs).toBeLessThan(4_000);
});
