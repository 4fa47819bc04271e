import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText, textOfBytes } from '../foundation/base/index.ts';
import type { SimulatedHost } from '../foundation/world/simulated/index.ts';
import type { Command } from '../store/command/index.ts';
import type { CommitWay, Reply } from '../store/router/index.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

const timeoutMs = 5_000;

function putBoth(value: string): Command {
  const entries = ['a', 'z'].map((key) => ({ key, value: bytesOfText(value) }));
  return { kind: 'putMany', entries, whenAllAbsent: false };
}

/** Two cells whose keys hold 0, and a peer that leads neither of them. */
function system(seed: number): { subject: SimulatedSystem; coordinator: SimulatedHost } {
  const subject = servingSystem(seed);
  ask(subject, { kind: 'border', at: 'm' });
  ask(subject, putBoth('0'));
  subject.universe.runFor(1_000);
  const leader = subject.leaderReport()!.leader;
  return { subject, coordinator: subject.hosts.find(({ name }) => !leader.startsWith(name))! };
}

/** The values of both keys. Undefined if they are still locked at the timeout. */
function values(subject: SimulatedSystem, via?: string): readonly string[] | undefined {
  let reply: Reply | 'lost' | undefined;
  const told = (one: Reply | 'lost'): void => {
    reply = one;
  };
  subject.ask({ kind: 'getMany', keys: ['a', 'z'] }, timeoutMs, told, via);
  subject.universe.runFor(timeoutMs + 1_000, () => reply !== undefined);
  const answer = answerOf(reply ?? 'lost') as { answers?: { value: Uint8Array }[] };
  return answer.answers?.map(({ value }) => textOfBytes(value));
}

/** The coordinator dies when the first vote is applied: all cells vote, but it never receives the votes. */
function orphan(seed: number, commit: CommitWay) {
  const { subject, coordinator } = system(seed);
  let isStruck = false;
  subject.universe.atFailpoint('commit/2 a vote is applied', () => {
    isStruck = true;
    subject.after(0, () => subject.crash(coordinator));
  });
  subject.ask(putBoth('1'), timeoutMs, () => undefined, coordinator.name, { commit });
  subject.universe.runFor(1_000, () => isStruck && !coordinator.isRunning);
  return { subject, coordinator };
}

test('with commit by votes other peers complete a transaction, and its keys are unlocked within seconds', () => {
  const { subject, coordinator } = orphan(1, 'votes');
  const beganMs = subject.nowMs;
  expect(values(subject)).toEqual(['1', '1']);
  expect(subject.nowMs - beganMs).toBeLessThan(4_000);
  subject.start(coordinator);
  expect(problems(subject)).toEqual([]);
});

test('with two-phase commit keys stay locked until the coordinator is back', () => {
  const { subject, coordinator } = orphan(1, 'twoPhase');
  const beganMs = subject.nowMs;
  while (subject.nowMs < beganMs + 60_000) expect(values(subject)).toBeUndefined();
  expect(subject.undecided()).toBe(2);
  subject.start(coordinator);
  const backMs = subject.nowMs;
  subject.universe.runFor(10_000, () => subject.undecided() === 0);
  expect(subject.nowMs - backMs).toBeLessThan(5_000);
  // The coordinator remembers nothing, and no decision was logged, so the transaction is aborted.
  expect(values(subject)).toEqual(['0', '0']);
  expect(problems(subject)).toEqual([]);
});

test('commands on keys that cannot be unlocked now are refused, and have no effect', () => {
  const { subject, coordinator } = orphan(1, 'twoPhase');
  const commands: Command[] = [put('a', '2'), { kind: 'get', key: 'z' }];
  const replies: (Reply | 'lost')[] = [];
  for (const command of commands) subject.ask(command, timeoutMs, (reply) => replies.push(reply));
  subject.universe.runFor(timeoutMs + 2_000, () => replies.length === commands.length);
  const refusal = {
    kind: 'refused',
    blockedBy: 'locked',
    reason: expect.stringContaining('The command was not executed'),
  };
  expect(replies).toEqual(commands.map(() => expect.objectContaining(refusal)));
  subject.start(coordinator);
  subject.universe.runFor(10_000, () => subject.undecided() === 0);
  expect(values(subject)).toEqual(['0', '0']);
  expect(problems(subject)).toEqual([]);
});

test('with two-phase commit, if the coordinator dies at any moment, all or nothing happens once it is back', () => {
  const seen = new Set<string>();
  for (let ms = 0; ms < 20; ms += 1) {
    const { subject, coordinator } = system(100 + ms);
    subject.ask(putBoth('1'), timeoutMs, () => undefined, coordinator.name, { commit: 'twoPhase' });
    subject.universe.runFor(ms);
    subject.crash(coordinator);
    subject.universe.runFor(3_000);
    subject.start(coordinator);
    subject.universe.runFor(15_000, () => subject.undecided() === 0);
    const [a, z] = values(subject) ?? [];
    expect(a).toBe(z);
    seen.add(a!);
    expect(problems(subject)).toEqual([]);
  }
  expect([...seen].sort()).toEqual(['0', '1']);
});

test('two-phase commit gives the same answer, after four more message steps', () => {
  const { subject, coordinator } = system(2);
  subject.universe.network.setConditions({ latencyMs: 40, tailMs: 0 });
  const stepsOf = (commit: CommitWay): number => {
    const beganMs = subject.nowMs;
    let reply: Reply | 'lost' | undefined;
    const told = (one: Reply | 'lost'): void => {
      reply = one;
    };
    subject.ask(putBoth('1'), timeoutMs, told, coordinator.name, { commit });
    subject.universe.runFor(timeoutMs, () => reply !== undefined);
    expect(answerOf(reply!)).toMatchObject({ kind: 'ok' });
    return Math.floor((subject.nowMs - beganMs) / 40);
  };
  expect(stepsOf('votes')).toBe(4);
  subject.universe.runFor(1_000);
  expect(stepsOf('twoPhase')).toBe(8);
});
