import { expect, test } from 'vitest';
import { answerOf, ask, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../foundation/base/index.ts';
import type { Reply } from '../store/router/index.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

/** Reads a key through the given peer and accepts data up to `maxStalenessMs` old. */
function near(subject: SimulatedSystem, key: string, maxStalenessMs: number, via: string, timeoutMs = 1_000): unknown {
  let reply: Reply | 'lost' | undefined;
  const told = (one: Reply | 'lost'): void => {
    reply = one;
  };
  subject.ask({ kind: 'get', key }, timeoutMs, told, via, { maxStalenessMs });
  subject.universe.runFor(timeoutMs + 500, () => reply !== undefined);
  return answerOf(reply ?? 'lost');
}

function followerOf(subject: SimulatedSystem) {
  return subject.hosts.find(({ name }) => !subject.leaderReport()!.leader.startsWith(name))!;
}

/** The leader of this seed reads with a lease. */
const seed = 1;

test.each([
  ['a follower answers a read that accepts old data', 1_000, true],
  ['only the leader answers a read of the current value', 0, false],
])('%s', (_, maxStalenessMs, isOfFollower) => {
  const subject = servingSystem(seed);
  ask(subject, put('k', 'one'));
  subject.universe.runFor(1_000);
  subject.coverage.begin();
  expect(near(subject, 'k', maxStalenessMs, followerOf(subject).name)).toMatchObject({ value: bytesOfText('one') });
  subject.universe.runFor(500);
  expect(subject.coverage.seen.has('read of a follower')).toBe(isOfFollower);
});

test('a follower that is cut off answers until its data is too old, and then only reads that accept any age', () => {
  const subject = servingSystem(seed);
  ask(subject, put('k', 'one'));
  subject.universe.runFor(1_000);
  const follower = followerOf(subject);
  for (const other of subject.hosts) if (other !== follower) subject.universe.network.cut(follower, other);
  ask(subject, put('k', 'two'), follower.name === 'a' ? 'b' : 'a');
  expect(near(subject, 'k', 5_000, follower.name)).toMatchObject({ value: bytesOfText('one') });
  subject.universe.runFor(5_000);
  expect(near(subject, 'k', 5_000, follower.name)).toMatchObject({ kind: 'refused' });
  expect(near(subject, 'k', Number.POSITIVE_INFINITY, follower.name)).toMatchObject({ value: bytesOfText('one') });
});

test('a follower read on the same peer needs no message, and a read from the leader needs two', () => {
  const subject = servingSystem(seed);
  ask(subject, put('k', 'one'));
  const stepMs = 40;
  subject.universe.network.setConditions({ latencyMs: stepMs, tailMs: 0 });
  subject.universe.runFor(1_000);
  const { name } = followerOf(subject);
  const stepsOf = (maxStalenessMs: number): number => {
    const beganMs = subject.nowMs;
    expect(near(subject, 'k', maxStalenessMs, name)).toMatchObject({ value: bytesOfText('one') });
    return Math.floor((subject.nowMs - beganMs) / stepMs);
  };
  expect([stepsOf(1_000), stepsOf(0)]).toEqual([0, 2]);
});
