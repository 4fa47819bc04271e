import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../test/fixtures/rigs/servingSystem.ts';
import { nameOfPeer } from '../foundation/membership/index.ts';
import { SimulatedSystem } from './simulatedSystem.ts';

function membersOf(subject: SimulatedSystem): string[] {
  return subject.leaders().flatMap(({ members }) => members.map(({ id }) => nameOfPeer(id)).sort());
}

test('a peer without data sends requests, is never a member, and its crash affects no other peer', () => {
  for (const seed of [31, 32]) {
    const subject = servingSystem(seed, 2);
    expect(membersOf(subject)).toHaveLength(1);
    const script = subject.join(false)!;
    subject.universe.runFor(20_000);
    expect(answerOf(ask(subject, put('a', '1'), script.name))).toMatchObject({ kind: 'ok' });
    const seen = subject.witnesses().find(({ host }) => host === script)!;
    expect([seen.role, membersOf(subject).length]).toEqual([undefined, 1]);
    subject.crash(script);
    expect(answerOf(ask(subject, put('a', '2')))).toMatchObject({ kind: 'ok' });
    subject.universe.runFor(120_000);
    expect(subject.leaders().map(({ repairs }) => repairs)).toEqual(['']);
    expect(problems(subject)).toEqual([]);
  }
});

test('a peer without data does not take the place of a dead member, and a peer with data does', () => {
  const subject = servingSystem(33, 3);
  subject.join(false);
  subject.universe.runFor(5_000);
  subject.crash(subject.universe.hosts.get('c')!);
  subject.universe.runFor(180_000);
  expect(membersOf(subject)).toEqual(['a', 'b', 'c']);
  subject.join();
  subject.universe.runFor(60_000);
  expect(membersOf(subject)).toEqual(['a', 'b', 'e']);
  expect(problems(subject)).toEqual([]);
});

test('a peer without data does not start if other peers run an older version, and names them', () => {
  const subject = new SimulatedSystem({
    seed: 34,
    peers: 3,
    reads: 'lease',
    upgradesFromMs: Number.POSITIVE_INFINITY,
  });
  subject.universe.runFor(4_000);
  subject.join(false);
  subject.universe.runFor(10_000);
  expect(subject.refusals).toEqual([
    expect.stringMatching(
      /^d: this system cannot take a peer without data yet, .* [abc] \(version 0\.1\.0\).* Upgrade/,
    ),
  ]);
  expect(membersOf(subject)).toEqual(['a', 'b', 'c']);
});
