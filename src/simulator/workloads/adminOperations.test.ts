import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem, timeoutMs } from '../../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText } from '../../foundation/base/index.ts';
import type { AdminRequest } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import type { SimulatedSystem } from '../simulatedSystem.ts';

function arrange(subject: SimulatedSystem, request: AdminRequest): unknown {
  return answerOf(ask(subject, { kind: 'arrange', at: 'k', wish: request }));
}

function namesIn(subject: SimulatedSystem): { leader: string; members: string } {
  const { leader, members } = subject.leaders()[0]!;
  return {
    leader: leader[0]!,
    members: members
      .map(({ id }) => id[0])
      .sort()
      .join(''),
  };
}

test('leadership moves to the named member, again and again, and writes wait for a few messages only', () => {
  const subject = servingSystem(1);
  for (let round = 0; round < 6; round++) {
    const { leader, members } = namesIn(subject);
    const peer = [...members].find((name) => name !== leader)!;
    const sentMs = subject.nowMs;
    const answeredMs: number[] = [];
    const write = (): void => {
      if (answeredMs.length === 40) return;
      subject.ask(put('k', String(round)), timeoutMs, (reply) => {
        expect(reply).toMatchObject({ kind: 'done' });
        answeredMs.push(subject.nowMs);
        write();
      });
    };
    write();
    expect(arrange(subject, { kind: 'lead', peer })).toMatchObject({ kind: 'arranged' });
    subject.universe.runFor(5_000, () => answeredMs.length === 40);
    const gaps = answeredMs.map((atMs, i) => atMs - (answeredMs[i - 1] ?? sentMs));
    expect(Math.max(...gaps)).toBeLessThan(150);
    subject.universe.runFor(1_000);
    expect(namesIn(subject).leader).toBe(peer);
  }
  expect(problems(subject)).toEqual([]);
});

test('a member is replaced by the named peer while clients write', () => {
  const subject = servingSystem(2, 5);
  const replies: (Reply | 'lost')[] = [];
  let isOver = false;
  const write = (count: number): void => {
    if (isOver) return;
    subject.ask(put(`k${count % 7}`, String(count)), timeoutMs, (reply) => replies.push(reply));
    subject.after(20, () => write(count + 1));
  };
  write(0);
  for (let round = 0; round < 6; round++) {
    const { leader, members } = namesIn(subject);
    // The leader can be replaced as well.
    const from = round % 2 === 0 ? leader : [...members].find((name) => name !== leader)!;
    const to = [...'abcde'].find((name) => !members.includes(name))!;
    expect(arrange(subject, { kind: 'move', from, to })).toMatchObject({ kind: 'arranged' });
    subject.universe.runFor(1_000);
    const wanted = [...members].filter((name) => name !== from).concat(to);
    expect(namesIn(subject).members).toBe(wanted.sort().join(''));
  }
  isOver = true;
  subject.universe.runFor(timeoutMs);
  for (const reply of replies) expect(reply).toMatchObject({ kind: 'done', answer: { kind: 'ok' } });
  expect(answerOf(ask(subject, { kind: 'get', key: 'k1' }))).toMatchObject({
    value: expect.any(bytesOfText('').constructor),
  });
  expect(problems(subject)).toEqual([]);
});

test('impossible requests, and those that would be undone, are declined with a reason', () => {
  const subject = servingSystem(3, 4);
  const { leader, members } = namesIn(subject);
  const other = [...members].find((name) => name !== leader)!;
  const outside = [...'abcd'].find((name) => !members.includes(name))!;
  const why = (request: AdminRequest): unknown => (arrange(subject, request) as { reason?: string }).reason;
  expect(why({ kind: 'lead', peer: outside })).toMatch(`${outside} is not a member. The members of this cell are `);
  expect(why({ kind: 'move', from: other, to: 'x' })).toMatch('no peer x is alive.');
  expect(why({ kind: 'move', from: leader, to: other })).toMatch(`${other} is already a member.`);
  expect(why({ kind: 'move', from: 'x', to: outside })).toMatch('there is no peer x.');
  subject.kill(subject.hosts.find(({ name }) => name === other)!);
  subject.universe.runFor(10_000, () => subject.leaders().every(({ survivesFailures }) => survivesFailures === 0));
  subject.universe.runFor(5_000);
  expect(why({ kind: 'lead', peer: other })).toMatch(`${other} is away.`);
  const third = [...members].find((name) => name !== leader && name !== other)!;
  expect(why({ kind: 'move', from: third, to: outside })).toBe(
    `${other} is away. Start it, or wait until it has been replaced`,
  );
  expect(namesIn(subject)).toEqual({ leader, members });
});
