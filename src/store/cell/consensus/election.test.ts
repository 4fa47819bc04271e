import { expect, test } from 'vitest';
import { beatMs, hearingMs } from '../limits.ts';
import { type Ballot, compareBallots, noBallot } from './ballot.ts';
import { Election } from './election.ts';

/** Members connected by links that the test cuts. All end their rounds together. */
class Members {
  readonly all = new Map<string, Election>();
  readonly #cut = new Set<string>();
  #nowMs = 0;
  elected: Ballot[] = [];

  constructor(names: string, promised = noBallot) {
    for (const name of names) this.all.set(name, new Election(name, names.length, promised, 0));
  }

  cut(a: string, b: string): void {
    this.#cut.add(`${a}${b}`);
    this.#cut.add(`${b}${a}`);
  }

  rounds(count: number): void {
    for (let i = 0; i < count; i++) {
      this.#nowMs += beatMs;
      for (const [name, election] of this.all) {
        for (const [other, { ballot, hasQuorum, leader: promise }] of this.all) {
          const standing = { ballot, hasQuorum, promise };
          if (other !== name && !this.#cut.has(`${name}${other}`)) election.hear(other, standing, this.#nowMs);
        }
      }
      for (const [name, election] of this.all) {
        const elected = election.endRound(this.#nowMs, true);
        if (elected?.member === name) this.elected.push(elected);
      }
    }
  }

  /** The highest ballot whose holder considers itself elected. */
  get leader(): string {
    let best = noBallot;
    for (const [name, { leader }] of this.all)
      if (leader.member === name && compareBallots(leader, best) > 0) best = leader;
    return best.member;
  }
}

/** The number of rounds until silence counts and a new ballot is drawn, shown and elected. */
const failOver = Math.ceil(hearingMs / beatMs) + 4;

test('members that hear each other agree on one leader and keep it', () => {
  const members = new Members('abc');
  members.rounds(failOver);
  expect(members.elected).toHaveLength(1);
  members.rounds(100);
  expect(members.elected).toHaveLength(1);
  for (const { leader } of members.all.values()) expect(leader).toEqual(members.elected[0]);
});

test('when only one member hears a majority, it leads', () => {
  const members = new Members('abcde');
  members.rounds(failOver);
  const hub = [...members.all.keys()].find((name) => name !== members.leader)!;
  for (const a of 'abcde') for (const b of 'abcde') if (a !== hub && b !== hub && a !== b) members.cut(a, b);
  members.rounds(failOver);
  expect(members.leader).toBe(hub);
  const before = members.elected.length;
  members.rounds(100);
  expect(members.elected).toHaveLength(before);
});

test('in a chain the leader changes once and then stays', () => {
  const members = new Members('abc');
  members.rounds(failOver);
  const [end] = [...members.all.keys()].filter((name) => name !== members.leader);
  members.cut(end!, members.leader);
  members.rounds(failOver);
  expect(members.leader).toBe(end);
  const before = members.elected.length;
  members.rounds(100);
  expect(members.elected).toHaveLength(before);
});

test('a member that promised a ballot without a leader draws a higher one', () => {
  const members = new Members('abc');
  members.rounds(failOver);
  const follower = [...members.all.keys()].find((name) => name !== members.leader)!;
  members.all.get(follower)!.observe({ n: 9, member: 'z' });
  members.rounds(failOver);
  expect(members.leader).toBe(follower);
  expect(members.all.get(follower)!.leader.n).toBe(10);
});

test('a member that was stalled itself does not take silence as proof of a failure', () => {
  const promise = { n: 1, member: 'b' };
  const election = new Election('a', 3, promise, 0);
  for (let nowMs = beatMs; nowMs <= 1_000; nowMs += beatMs) {
    election.hear('b', { ballot: promise, hasQuorum: true, promise }, nowMs);
    election.hear('c', { ballot: { n: 0, member: 'c' }, hasQuorum: true, promise }, nowMs);
    election.endRound(nowMs, true);
  }
  election.endRound(5_000, true);
  election.hear('c', { ballot: { n: 0, member: 'c' }, hasQuorum: true, promise }, 5_050);
  election.endRound(5_100, true);
  expect(election.ballot.n).toBe(0);
});

test('the last leader leads again at once after all members restart', () => {
  const members = new Members('abc', { n: 7, member: 'b' });
  members.rounds(2);
  expect(members.elected).toEqual([{ n: 8, member: 'b' }]);
  members.rounds(failOver);
  expect(members.elected).toHaveLength(1);
});

test('a former leader waits if any member has promised a higher ballot since', () => {
  const election = new Election('a', 3, { n: 7, member: 'a' }, 0);
  const promise = { n: 8, member: 'c' };
  election.hear('b', { ballot: { n: 0, member: 'b' }, hasQuorum: true, promise }, beatMs);
  election.endRound(beatMs, true);
  election.endRound(2 * beatMs, true);
  expect(election.ballot.n).toBe(0);
});

test('a leader that withdraws but stays connected is replaced', () => {
  const members = new Members('abc');
  members.rounds(failOver);
  members.all.get(members.leader)!.withdraw();
  members.rounds(failOver);
  expect(members.elected).toHaveLength(2);
  const [before, after] = members.elected;
  expect(compareBallots(after!, before!)).toBeGreaterThan(0);
});

test('a leader whose answers wait for a large frame keeps the lead only while bytes of the frame arrive', () => {
  const promise = { n: 1, member: 'b' };
  const election = new Election('a', 3, promise, 0);
  const round = (nowMs: number, isSending: boolean): void => {
    if (nowMs <= 1_000) election.hear('b', { ballot: promise, hasQuorum: true, promise }, nowMs);
    if (isSending) election.expectLate('b', 0, nowMs);
    election.hear('c', { ballot: { n: 0, member: 'c' }, hasQuorum: true, promise }, nowMs);
    election.endRound(nowMs, true);
  };
  for (let nowMs = beatMs; nowMs <= 5_000; nowMs += beatMs) round(nowMs, true);
  expect(election.ballot.n).toBe(0);
  for (let nowMs = 5_100; nowMs <= 5_100 + hearingMs + beatMs; nowMs += beatMs) round(nowMs, false);
  expect(election.ballot.n).toBe(2);
  election.expectLate('b', 1_000, 9_000);
  expect(election.hears('b', 9_000)).toBe(false);
});

test('time in which a member was stalled itself does not count as silence of the others', () => {
  const promise = { n: 1, member: 'b' };
  const election = new Election('a', 3, promise, 0);
  const standing = { ballot: promise, hasQuorum: true, promise };
  election.hear('b', standing, beatMs);
  election.hear('c', { ...standing, ballot: { n: 0, member: 'c' } }, beatMs);
  election.endRound(beatMs, true);
  // Rounds that are late by less than `roundLateMs`, as on a busy machine.
  for (const nowMs of [400, 700, 1_000]) election.endRound(nowMs, true);
  expect(election.hears('b', 1_000)).toBe(true);
  expect(election.hasQuorum).toBe(true);
});

test('an answer that is handled at the end of an own long turn does not hide a later silence', () => {
  const election = new Election('a', 3, noBallot, 0);
  election.hear('b', { ballot: noBallot, hasQuorum: true, promise: noBallot }, 10_000);

  for (let nowMs = 10_000; nowMs <= 11_000; nowMs += beatMs) election.endRound(nowMs, true);

  expect(election.hears('b', 11_000)).toBe(false);
});

test.each([
  ['its leader', { n: 1, member: 'a' }, 'a', false],
  ['a member, while it knows no leader', noBallot, 'a', false],
  ['a member that does not lead', { n: 1, member: 'a' }, 'd', true],
])('a new epoch with busy signals from %s', (_, floor, busy, draws) => {
  const election = new Election('b', 3, floor, 0);

  for (let nowMs = beatMs; nowMs <= 4 * hearingMs; nowMs += beatMs) {
    election.awaitBusy(busy, nowMs);
    election.hear('c', { ballot: { n: 0, member: 'c' }, hasQuorum: true, promise: floor }, nowMs);
    election.endRound(nowMs, true);
  }

  expect(election.ballot.n > 0).toBe(draws);
});
