import { expect, test } from 'vitest';
import { answerOf, ask, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../foundation/base/index.ts';
import type { Command } from '../store/command/index.ts';
import { owedMax } from '../store/router/limits.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';
import type { AskWay } from './workloads/embeddedClient.ts';

/** Sends a command to a peer. Returns the answer and how long it took, or `never` if none came in time. */
function timed(subject: SimulatedSystem, command: Command, via: string, how: AskWay, withinMs = 3_000) {
  const beganMs = subject.nowMs;
  const seen: { answer?: unknown; tookMs: number | 'never' } = { tookMs: 'never' };
  subject.ask(
    command,
    withinMs,
    (reply) => Object.assign(seen, { answer: answerOf(reply), tookMs: subject.nowMs - beganMs }),
    via,
    how,
  );
  subject.universe.runFor(withinMs + 500, () => seen.tookMs !== 'never');
  return seen;
}

const eventual = { isEventual: true } as const;
const get = (key: string): Command => ({ kind: 'get', key });
const followerOf = (subject: SimulatedSystem) =>
  subject.hosts.find(({ name }) => !subject.leaderReport()!.leader.startsWith(name))!;

function cutOff(subject: SimulatedSystem): void {
  const follower = followerOf(subject);
  for (const other of subject.hosts) if (other !== follower) subject.universe.network.cut(follower, other);
}

test('an eventual write is answered at once, and visible to all clients some steps later', () => {
  const subject = servingSystem(1);
  subject.universe.network.setConditions({ latencyMs: 40, tailMs: 0 });
  const { name } = followerOf(subject);
  expect(timed(subject, put('k', 'one'), name, eventual)).toMatchObject({ tookMs: 0, answer: { kind: 'ok' } });
  expect(subject.eventualOf(name)).toMatchObject({ taken: 1, owed: 1, lost: 0 });
  subject.universe.runFor(1_000);
  expect(subject.eventualOf(name)).toMatchObject({ taken: 1, owed: 0, lost: 0 });
  expect(answerOf(ask(subject, get('k')))).toMatchObject({ value: bytesOfText('one') });
});

test('other commands on the key wait for the write at the same peer, but reads that accept old data do not', () => {
  const subject = servingSystem(1);
  ask(subject, put('k', 'zero'));
  subject.universe.runFor(1_000);
  const { name } = followerOf(subject);
  const anyAge = { maxStalenessMs: Number.POSITIVE_INFINITY };
  cutOff(subject);
  timed(subject, put('k', 'one'), name, eventual);
  expect(timed(subject, get('k'), name, anyAge)).toMatchObject({ tookMs: 0, answer: { value: bytesOfText('zero') } });
  expect(timed(subject, get('k'), name, {})).toMatchObject({ answer: { kind: 'refused' } });
  subject.universe.network.heal();
  expect(timed(subject, get('k'), name, {}, 20_000)).toMatchObject({ answer: { value: bytesOfText('one') } });
});

test('the pending writes of a peer are lost with it', () => {
  const subject = servingSystem(1);
  const follower = followerOf(subject);
  cutOff(subject);
  timed(subject, put('k', 'lost'), follower.name, eventual);
  subject.universe.runFor(1_000);
  subject.crash(follower);
  subject.universe.network.heal();
  subject.start(follower);
  subject.universe.runFor(10_000);
  expect(answerOf(ask(subject, get('k')))).toMatchObject({ kind: 'missing' });
  expect(subject.eventualOf(follower.name)).toMatchObject({ taken: 0, owed: 0, lost: 0 });
});

test('a write that its cell does not take within a minute is given up and counted', () => {
  const subject = servingSystem(1);
  const { name } = followerOf(subject);
  cutOff(subject);
  timed(subject, put('k', 'late'), name, eventual);
  subject.universe.runFor(59_000);
  expect(subject.eventualOf(name)).toMatchObject({ owed: 1, lost: 0 });
  subject.universe.runFor(2_000);
  expect(subject.eventualOf(name)).toMatchObject({ owed: 0, lost: 1 });
});

test('if a peer has too many pending writes, the next one waits until they are done', () => {
  const subject = servingSystem(1);
  const { name } = followerOf(subject);
  cutOff(subject);
  for (let i = 0; i < owedMax; i++) subject.ask(put(`k${i}`, 'v'), 1_000, () => undefined, name, eventual);
  subject.universe.runFor(10);
  expect(subject.eventualOf(name)).toMatchObject({ owed: owedMax });
  expect(timed(subject, put('one more', 'v'), name, eventual)).toMatchObject({ answer: { kind: 'refused' } });
  subject.universe.network.heal();
  subject.universe.runFor(10_000);
  expect(subject.eventualOf(name)).toMatchObject({ owed: 0, lost: 0 });
});
