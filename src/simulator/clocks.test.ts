import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../foundation/base/index.ts';
import type { Command } from '../store/command/index.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

const hourMs = 3_600_000;

function setClocks(subject: SimulatedSystem, byMs: number, names = ['a', 'b', 'c']): void {
  for (const name of names) subject.universe.hosts.get(name)!.clock.jump(byMs);
}

function putShortLived(key: string, afterMs: number): Command {
  const expiry = { kind: 'after', afterMs } as const;
  return { kind: 'put', key, value: bytesOfText('short'), when: { kind: 'always' }, expiry, returnPrevious: false };
}

function leaderOf(subject: SimulatedSystem): string {
  const leader = subject.leaders()[0]!.leader;
  return [...subject.universe.hosts.keys()].find((name) => leader.startsWith(name) || leader === name) ?? leader;
}

/** Time until the answer `ok`, in milliseconds. */
function timeOf(subject: SimulatedSystem, command: Command, via: string): number {
  const beganMs = subject.universe.nowMs;
  expect(answerOf(ask(subject, command, via))).toMatchObject({ kind: 'ok' });
  return subject.universe.nowMs - beganMs;
}

test('writes, transactions, sessions and expiry continue after all clocks are set back by an hour', () => {
  const subject = servingSystem(1);
  ask(subject, { kind: 'border', at: 'm' });
  setClocks(subject, hourMs);
  subject.universe.runFor(3_000);
  expect(timeOf(subject, put('a', '1'), 'a')).toBeLessThan(2_000);
  setClocks(subject, -hourMs);
  subject.universe.runFor(3_000);
  for (const via of ['a', 'b', 'c']) {
    expect(timeOf(subject, put(`a${via}`, '2'), via)).toBeLessThan(2_000);
    const entries = [`b${via}`, `z${via}`].map((key) => ({ key, value: bytesOfText('both') }));
    expect(timeOf(subject, { kind: 'putMany', entries, whenAllAbsent: false }, via)).toBeLessThan(2_000);
  }
  expect(timeOf(subject, putShortLived('gone', 2_000), 'b')).toBeLessThan(2_000);
  expect(answerOf(ask(subject, { kind: 'get', key: 'gone' }))).toMatchObject({ kind: 'value' });
  subject.universe.runFor(3_000);
  expect(answerOf(ask(subject, { kind: 'get', key: 'gone' }))).toMatchObject({ kind: 'missing' });
  expect(problems(subject)).toEqual([]);
});

test('two of three peers continue although the clock of one is an hour behind', () => {
  const subject = servingSystem(3);
  const leader = leaderOf(subject);
  const [away, behind] = ['a', 'b', 'c'].filter((name) => name !== leader);
  setClocks(subject, -hourMs, [behind!]);
  subject.crash(subject.universe.hosts.get(away!)!);
  for (const via of [leader, behind!]) expect(timeOf(subject, put(`k${via}`, '1'), via)).toBeLessThan(2_000);
  subject.crash(subject.universe.hosts.get(leader)!);
  subject.start(subject.universe.hosts.get(away!)!);
  for (const via of [away!, behind!]) expect(timeOf(subject, put(`l${via}`, '1'), via)).toBeLessThan(5_000);
  subject.universe.runFor(2_000);
  expect(problems(subject)).toEqual([]);
});

test('if the clock of the leader jumps by an hour, no write is delayed and nothing expires early', () => {
  const subject = servingSystem(2);
  ask(subject, putShortLived('kept', 60_000));
  const leader = leaderOf(subject);
  setClocks(subject, hourMs, [leader]);
  for (const via of ['a', 'b', 'c']) expect(timeOf(subject, put(`k${via}`, '1'), via)).toBeLessThan(1_000);
  subject.universe.runFor(5_000);
  expect(answerOf(ask(subject, { kind: 'get', key: 'kept' }))).toMatchObject({ kind: 'value' });
  setClocks(subject, -hourMs, [leader]);
  expect(timeOf(subject, put('k', '2'), 'a')).toBeLessThan(1_000);
  expect(problems(subject)).toEqual([]);
});

test.each([1, 2])('a lifetime is counted in log time, whichever clock is two hours wrong (seed %i)', (seed) => {
  const subject = servingSystem(seed);
  ask(subject, putShortLived('kept', 3 * hourMs));
  for (const name of ['a', 'b', 'c']) {
    for (const byMs of [2 * hourMs, -2 * hourMs]) {
      setClocks(subject, byMs, [name]);
      subject.universe.runFor(1_000);
      const hours: number[] = [];
      const note = (reply: Parameters<typeof answerOf>[0]): void =>
        void hours.push(Math.round((answerOf(reply) as { remainingMs: number }).remainingMs / hourMs));
      for (const how of [{}, { maxStalenessMs: 1_000 }])
        subject.ask({ kind: 'lifetime', key: 'kept' }, 1_000, note, name, how);
      subject.universe.runFor(500);
      expect(hours).toEqual([3, 3]);
      setClocks(subject, -byMs, [name]);
    }
  }
});
