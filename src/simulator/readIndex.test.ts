import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { Random, textOfBytes } from '../foundation/base/index.ts';
import { readIndexGetsMin } from '../store/router/limits.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

const batch = (value: string): string[] => new Array(2 * readIndexGetsMin).fill(value);

/** The value of a reply to a get, or the kind of another reply. */
function shown(reply): string {
  const answer = answerOf(reply) as { kind: string; value?: Uint8Array };
  return answer.value === undefined ? answer.kind : textOfBytes(answer.value);
}

/** Sends the gets in one turn. */
function getAll(subject: SimulatedSystem, keys: readonly string[], via: string): string[] {
  const values: string[] = [];
  for (const [i, key] of keys.entries())
    subject.ask({ kind: 'get', key }, 5_000, (reply) => void (values[i] = shown(reply)), via);
  subject.universe.runFor(6_000, () => Object.keys(values).length === keys.length);
  return values;
}

/** Odd seeds read with a lease, and even ones ask a majority. */
function system(seed = 1) {
  const subject = servingSystem(seed);
  ask(subject, put('k', 'one'));
  subject.universe.runFor(1_000);
  subject.coverage.begin();
  const leader = subject.hosts.find(({ name }) => subject.leaderReport()!.leader.startsWith(name))!;
  return { subject, leader, follower: subject.hosts.find((host) => host !== leader)! };
}

function hasFollowerAnswered(subject: SimulatedSystem): boolean {
  subject.universe.runFor(500);
  return subject.coverage.seen.has('read of a follower');
}

test.each([1, 2])('a follower answers many gets from its own replica (seed %i)', (seed) => {
  const { subject, follower } = system(seed);
  expect(getAll(subject, [...batch('k'), 'none'], follower.name)).toEqual([...batch('one'), 'missing']);
  expect(hasFollowerAnswered(subject)).toBe(true);
});

test('it does so in one round trip right after a write', () => {
  const { subject, leader, follower } = system();
  subject.universe.network.setConditions({ latencyMs: 5, tailMs: 0 });
  for (const value of ['two', 'three', 'four']) {
    ask(subject, put('k', value), leader.name);
    const beganMs = subject.nowMs;
    expect(getAll(subject, batch('k'), follower.name)).toEqual(batch(value));
    expect(subject.nowMs - beganMs).toBeLessThan(15);
  }
  expect(hasFollowerAnswered(subject)).toBe(true);
});

test('a follower that has missed a write leaves the gets to the leader (CELL-26)', () => {
  const { subject, leader, follower } = system();
  subject.universe.network.cut(leader, follower);
  ask(subject, put('k', 'two'), leader.name);
  subject.universe.network.heal();
  expect(getAll(subject, batch('k'), follower.name)).toEqual(batch('two'));
});

test('a follower that is cut off answers none', () => {
  const { subject, follower } = system();
  for (const other of subject.hosts) if (other !== follower) subject.universe.network.cut(follower, other);
  expect(getAll(subject, batch('k'), follower.name)).toEqual(batch('refused'));
});

test('the gets go to the next leader if the request for the index is lost', () => {
  const { subject, leader, follower } = system();
  for (const other of subject.hosts) if (other !== leader) subject.universe.network.cut(leader, other);
  expect(getAll(subject, batch('k'), follower.name)).toEqual(batch('one'));
});

test.each([
  [60_000, true],
  [500, false],
])('a key that expires in %i ms is answered by the follower: %s', (ms, isOfFollower) => {
  const { subject, follower } = system();
  ask(subject, { ...put('k', 'two'), expiry: { kind: 'after', afterMs: ms } });
  expect(getAll(subject, batch('k'), follower.name)).toEqual(batch('two'));
  expect(hasFollowerAnswered(subject)).toBe(isOfFollower);
});

const increments = {
  kind: 'transaction',
  checks: [],
  ranges: [],
  commands: ['a', 'z'].map((key) => ({ kind: 'increment', key, by: 1 })),
} as const;

test.each([1, 2, 3, 5])('no get goes back in time under cuts, splits, merges and transactions (seed %i)', (seed) => {
  const { subject } = system(seed);
  const random = new Random(seed);
  const { network } = subject.universe;
  ask(subject, increments);
  /** The highest count that any caller was told. Both keys always have the same one. */
  let known = 1;
  const stale: string[] = [];
  for (let step = 0; step < 1_500; step++) {
    if (step % 300 === 100) network.cut(random.pick(subject.hosts), random.pick(subject.hosts));
    if (step % 300 === 100 + 25 * seed) network.heal();
    if (step % 400 === 50) subject.ask({ kind: step % 800 === 50 ? 'border' : 'merge', at: 'm' }, 5_000, () => {});
    if (step % 25 === 0)
      subject.ask(increments, 5_000, (reply) => {
        known = Math.max(known, answerOf(reply).answers?.[0].value ?? 0);
      });
    const least = known;
    const key = random.pick(['a', 'z']);
    const via = random.pick(subject.hosts).name;
    const check = (reply): void => {
      const count = Number(shown(reply));
      if (count < least) stale.push(`${key} at ${via}: ${count} after ${least}`);
      if (count > known) known = count;
    };
    for (let i = 0; i < readIndexGetsMin; i++) subject.ask({ kind: 'get', key }, 5_000, check, via);
    subject.universe.runFor(random.below(16));
  }
  subject.universe.runFor(6_000);
  expect(stale).toEqual([]);
  expect(known).toBeGreaterThan(30);
  expect(hasFollowerAnswered(subject)).toBe(true);
  expect(problems(subject)).toEqual([]);
});
