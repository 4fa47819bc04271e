import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem, timeoutMs } from '../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../../foundation/base/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { SimulatedSystem } from '../simulatedSystem.ts';

/** A running system without faults, split at the given keys. */
function system(seed: number, peers = 3, borders: readonly string[] = ['m']): SimulatedSystem {
  const subject = servingSystem(seed, peers);
  for (const at of borders) expect(answerOf(ask(subject, { kind: 'border', at }))).toMatchObject({ kind: 'ok' });
  subject.universe.runFor(500);
  expect(subject.cells).toBe(borders.length + 1);
  return subject;
}

function valuesOf(subject: SimulatedSystem, keys: readonly string[]): readonly unknown[] {
  return keys.map((key) => answerOf(ask(subject, { kind: 'get', key })));
}

function leaderOf(subject: SimulatedSystem, from: string) {
  const { leader } = subject.leaders().find((report) => report.from === from)!;
  return subject.hosts.find(({ name }) => leader.startsWith(name))!;
}

test('two cells become one, with all keys of both', () => {
  const subject = system(1);
  const keys = ['a', 'k', 'm', 'z'];
  for (const key of keys) ask(subject, put(key, key));
  expect(answerOf(ask(subject, { kind: 'merge', at: 'm' }))).toMatchObject({ kind: 'ok' });
  subject.universe.runFor(1_000);
  expect(subject.leaders()).toMatchObject([{ cell: '1', from: '', to: undefined, keys: 4, repairs: '' }]);
  expect(valuesOf(subject, keys)).toMatchObject(keys.map((key) => ({ kind: 'value', value: bytesOfText(key) })));
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('merging where no cell begins, or at the lowest key, does nothing', () => {
  const subject = system(2);
  for (const at of ['k', '']) expect(answerOf(ask(subject, { kind: 'merge', at }))).toMatchObject({ kind: 'ok' });
  expect(subject.cells).toBe(2);
});

test('many cells are merged in any order, split again, and merged again', () => {
  const subject = system(3, 4, ['c', 'm', 't']);
  const keys = ['a', 'd', 'n', 'u'];
  for (const [round, order] of [
    ['m', 't', 'c'],
    ['t', 'c', 'm'],
    ['c', 'm', 't'],
  ].entries()) {
    for (const key of keys) ask(subject, put(key, `${key}${round}`));
    for (const at of order) expect(answerOf(ask(subject, { kind: 'merge', at }))).toMatchObject({ kind: 'ok' });
    subject.universe.runFor(1_000);
    expect(subject.cells).toBe(1);
    const values = keys.map((key) => ({ kind: 'value', value: bytesOfText(`${key}${round}`) }));
    expect(valuesOf(subject, keys)).toMatchObject(values);
    for (const at of order) ask(subject, { kind: 'border', at });
    expect(valuesOf(subject, keys)).toMatchObject(values);
  }
  // Leaders report at intervals. The leader of the last split has not reported yet.
  subject.universe.runFor(1_000);
  expect(problems(subject)).toEqual([]);
});

test('calls in progress while cells merge are all answered, each once', () => {
  const subject = system(4, 5, ['key 3', 'key 5', 'key 7']);
  const counts = new Map<string, number>();
  let isOver = false;
  let open = 0;
  const increment = (key: string, via: string): void => {
    if (isOver) return;
    open++;
    const told = (reply: Reply | 'lost'): void => {
      open--;
      expect(answerOf(reply)).toMatchObject({ kind: 'integer' });
      counts.set(key, (counts.get(key) ?? 0) + 1);
      subject.after(3, () => increment(key, via));
    };
    subject.ask({ kind: 'increment', key, by: 1 }, timeoutMs, told, via);
  };
  for (const { name } of subject.hosts) for (let i = 0; i < 10; i++) increment(`key ${i}`, name);
  for (const at of ['key 5', 'key 3', 'key 7']) {
    subject.universe.runFor(700);
    expect(answerOf(ask(subject, { kind: 'merge', at }))).toMatchObject({ kind: 'ok' });
  }
  subject.universe.runFor(700);
  isOver = true;
  subject.universe.runFor(timeoutMs, () => open === 0);
  expect(subject.cells).toBe(1);
  for (const [key, count] of counts) {
    expect(answerOf(ask(subject, { kind: 'get', key }))).toMatchObject({ value: bytesOfText(String(count)) });
  }
  expect(problems(subject)).toEqual([]);
});

/** Calls `strike` the given number of milliseconds after a merge was requested, and checks that the system recovers. */
function merges(seed: number, ms: number, strike: (subject: SimulatedSystem) => (() => void) | undefined): void {
  const subject = system(seed);
  for (const key of ['a', 'z']) ask(subject, put(key, key));
  subject.ask({ kind: 'merge', at: 'm' }, timeoutMs, () => undefined);
  subject.universe.runFor(ms);
  const undo = strike(subject);
  subject.universe.runFor(5_000);
  undo?.();
  subject.universe.runFor(10_000);
  expect(subject.isWhole(), `${seed}: ${JSON.stringify(subject.leaders())}`).toBe(true);
  expect(valuesOf(subject, ['a', 'z'])).toMatchObject(['a', 'z'].map((key) => ({ value: bytesOfText(key) })));
  expect(problems(subject)).toEqual([]);
}

const moments = Array.from({ length: 20 }, (_, i) => 3 * i);

test.each(['', 'm'])('the leader of the cell from "%s" on can die at any moment of a merge', (from) => {
  for (const ms of moments) {
    merges(100 + ms, ms, (subject) => {
      if (!subject.leaders().some((report) => report.from === from)) return undefined;
      const leader = leaderOf(subject, from);
      subject.crash(leader);
      return () => subject.start(leader);
    });
  }
});

test('power can fail everywhere at any moment of a merge', () => {
  for (const ms of moments) {
    merges(200 + ms, ms, (subject) => {
      for (const host of subject.hosts) subject.crash(host);
      for (const host of subject.hosts) subject.start(host);
      return undefined;
    });
  }
});

test('a member that was down during a whole merge gets the merged cell', () => {
  const subject = system(5);
  for (const key of ['a', 'z']) ask(subject, put(key, key));
  const away = subject.hosts.find((host) => host !== leaderOf(subject, '') && host !== leaderOf(subject, 'm'))!;
  subject.crash(away);
  expect(answerOf(ask(subject, { kind: 'merge', at: 'm' }))).toMatchObject({ kind: 'ok' });
  for (let i = 0; i < 50; i++) ask(subject, put(`k${i}`, 'x'.repeat(10_000)));
  subject.start(away);
  subject.universe.runFor(8_000);
  expect(subject.cells).toBe(1);
  expect(subject.isWhole()).toBe(true);
  expect(problems(subject)).toEqual([]);
});

test('a member that missed a merge and a later split takes part again if no leader is possible without it', () => {
  const subject = system(6);
  const keys = ['a', 'n', 'z'];
  for (const key of keys) ask(subject, put(key, key));
  const away = subject.hosts.find((host) => host !== leaderOf(subject, '') && host !== leaderOf(subject, 'm'))!;
  subject.crash(away);
  expect(answerOf(ask(subject, { kind: 'merge', at: 'm' }))).toMatchObject({ kind: 'ok' });
  expect(answerOf(ask(subject, { kind: 'border', at: 't' }))).toMatchObject({ kind: 'ok' });
  subject.universe.runFor(1_000);
  subject.crash(leaderOf(subject, ''));
  subject.start(away);
  subject.universe.runFor(8_000);
  // Its copy of the cell from "m" on crosses the new border: no snapshot has all of it, and no leader can remove it.
  expect(valuesOf(subject, keys)).toMatchObject(keys.map((key) => ({ value: bytesOfText(key) })));
  expect(problems(subject)).toEqual([]);
});

test('a learner gets its vote only with the merged data, so the next crash after a merge costs no pause', () => {
  for (const ms of [0, 100, 200, 300]) {
    const subject = new SimulatedSystem({ seed: 13, peers: 4, reads: 'lease', memberDeadMs: 1_000 });
    subject.universe.runFor(4_000);
    ask(subject, { kind: 'border', at: 'm' });
    subject.universe.runFor(1_000);
    const isFollower = ({ name }: { readonly name: string }): boolean => {
      // Between two epochs there is no leader for a moment.
      const lowest = subject.leaders().find(({ from }) => from === '');
      if (lowest === undefined || lowest.leader.startsWith(name)) return false;
      return lowest.members.some(({ id }) => id.startsWith(name));
    };
    const dead = subject.hosts.find((host) => isFollower(host) && host !== leaderOf(subject, 'm'))!;
    subject.crash(dead);
    subject.universe.runFor(20_000, () => subject.leaders().some(({ learners }) => learners.length > 0));
    const newcomer = subject.leaders().flatMap(({ learners }) => learners)[0]!;
    subject.universe.runFor(ms);
    subject.ask({ kind: 'merge', at: 'm' }, timeoutMs, () => undefined);
    subject.universe.runFor(20_000, () =>
      subject.hosts.some((host) => newcomer.id.startsWith(host.name) && isFollower(host)),
    );
    subject.crash(subject.hosts.find((host) => !newcomer.id.startsWith(host.name) && isFollower(host))!);
    let reply: Reply | 'lost' | undefined;
    subject.ask(put('a', 'a'), 200, (told) => (reply = told));
    subject.universe.runFor(200);
    expect(answerOf(reply!)).toMatchObject({ kind: 'ok' });
  }
});

test('cells whose load is not known for long are not merged', () => {
  const subject = system(10);
  subject.universe.runFor(45_000);
  expect(subject.cells).toBe(2);
});

test('cells with different members get the same ones before they merge', () => {
  const subject = new SimulatedSystem({ seed: 43, peers: 6, reads: 'quorum' });
  subject.universe.runFor(4_000);
  const seats = subject.witnesses()[0]!.view!.peers.map(({ seat }) => seat);
  const at = seats.sort()[4]!;
  ask(subject, { kind: 'border', at });
  subject.universe.runFor(500);
  for (const key of ['', at]) ask(subject, put(`${key}x`, 'kept'));
  const membersOf = (from: string): string =>
    subject
      .leaders()
      .find((report) => report.from === from)!
      .members.map(({ id }) => id)
      .sort()
      .join();
  // Members are chosen in ring order from the home position of a cell, so dead members are replaced by different peers.
  const dead = subject.hosts.find(({ name }) => name === 'd')!;
  subject.crash(dead);
  subject.universe.runFor(20_000);
  expect(membersOf('')).not.toBe(membersOf(at));
  const { length } = subject.leaders();
  expect([length, answerOf(ask(subject, { kind: 'merge', at }))]).toMatchObject([2, { kind: 'ok' }]);
  subject.start(dead);
  subject.universe.runFor(8_000);
  expect(subject.isWhole()).toBe(true);
  expect(subject.cells).toBe(1);
  expect(valuesOf(subject, ['x', `${at}x`])).toMatchObject([{ kind: 'value' }, { kind: 'value' }]);
  expect(problems(subject)).toEqual([]);
});

test('CELL-21: a member that missed a merge and a split at the same key is enough for a majority', () => {
  const subject = system(11);
  const leader = leaderOf(subject, '');
  const absent = subject.hosts.find((host) => host !== leader)!;
  subject.crash(absent);
  for (const command of [{ kind: 'merge', at: 'm' }, { kind: 'border', at: 'm' }, put('z', 'kept')])
    expect(answerOf(ask(subject, command))).toMatchObject({ kind: 'ok' });

  subject.crash(leader);
  subject.start(absent);
  subject.universe.runFor(15_000);
  expect(valuesOf(subject, ['z'])).toMatchObject([{ value: bytesOfText('kept') }]);
  expect(problems(subject)).toEqual([]);
});
