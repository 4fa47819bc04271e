import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedClient } from '../../../../test/fixtures/store/simulatedClient.ts';
import { textOfBytes } from '../../../foundation/base/index.ts';
import { additionOf } from '../../../sdk/client/transactions/setChanges.ts';

const increment = (key: string, by: number | bigint) => ({ kind: 'increment', key, by });
const transaction = (...commands) => ({ kind: 'transaction', checks: [], ranges: [], commands });

/** The keys `a` and `z` are in two cells if `isSplit`. */
function bank(isSplit: boolean) {
  const subject = servingSystem(2);
  if (isSplit) ask(subject, { kind: 'border', at: 'm' });
  for (const [key, value] of Object.entries({ a: '100', y: '0', z: '10.5' })) ask(subject, put(key, value));

  const client = simulatedClient(subject, [subject.hosts[0].name]);
  const storedAt = (key: string): string => textOfBytes(answerOf(ask(subject, { kind: 'get', key })).value);

  return { subject, begin: (command, commit = 'votes') => client.begin(command, { commit }), storedAt };
}

test.for([false, true])('a failed change undoes its transaction, in two cells: %s (TX-32)', (isSplit) => {
  const { subject, begin, storedAt } = bank(isSplit);
  const failing = [
    [[increment('z', 30)], 'notAnInteger'],
    [[additionOf('z', ['ann'])], 'wrongType'],
    [[increment('y', 2n ** 62n), increment('y', 2n ** 62n)], 'overflow'],
    [[put('y', 'text'), increment('y', 1)], 'notAnInteger'],
  ];

  for (const commit of ['votes', 'twoPhase'])
    for (const [commands, problem] of failing) {
      const reply = begin(transaction(increment('a', -30), ...commands), commit)();

      expect(answerOf(reply)).toMatchObject({ kind: 'error', problem });
      expect(['a', 'y', 'z'].map(storedAt)).toEqual(['100', '0', '10.5']);
    }

  // MULTI keeps the rule of Redis.
  expect(answerOf(ask(subject, transaction(increment('a', -30), increment('z', 30)))).kind).toBe('executed');
  expect(storedAt('a')).toBe('70');
  expect(problems(subject)).toEqual([]);
});

test('a transaction that fails takes no other one of its commit group along (TX-32)', () => {
  const { begin, storedAt } = bank(true);

  const replies = ['y', 'z', 'y'].map((to) => begin(transaction(increment('a', -30), increment(to, 30))));

  expect(replies.map((reply) => answerOf(reply()).kind)).toEqual(['executed', 'error', 'executed']);
  expect(['a', 'y', 'z'].map(storedAt)).toEqual(['40', '60', '10.5']);
});
