import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem, timeoutMs } from '../../../test/fixtures/rigs/servingSystem.ts';
import { prefixRange } from '../../foundation/base/index.ts';
import { programOfRequests } from '../../redis/gateway/index.ts';
import { storePrefixOf } from '../records/index.ts';

const prefix = storePrefixOf('shop.cache');
const [a, b, z] = ['a', 'b', 'z'].map((key) => prefix + key);
const transaction = (...commands) => ({ kind: 'transaction', checks: [], ranges: [], commands });
const script = (...read) =>
  programOfRequests(
    a,
    0,
    [['SET', a, 'new']],
    read.map((key) => ({ key, version: 0 })),
  );

/** The store lies in two cells, which were one when the epochs below 2 were fenced. */
function fencedSystem() {
  const system = servingSystem(2);
  const fenced = ask(system, { kind: 'fenceStore', at: prefix, prefix, storeEpoch: 2 });
  expect(answerOf(fenced)).toEqual({ kind: 'arranged', upTo: undefined });

  ask(system, { kind: 'border', at: `${prefix}m` });
  system.universe.runFor(1_000);

  /** All calls begin in one turn of one peer. */
  const send = (...calls) => {
    const replies = [];
    for (const [i, [command, how]] of calls.entries())
      system.ask(command, timeoutMs, (reply) => (replies[i] = reply), system.hosts[0].name, how);

    system.universe.runFor(500);
    return replies.map(({ kind, reason }) => (reason?.includes('has fenced') ? 'fenced' : kind));
  };
  const count = (): number => {
    const limits = { rowsMax: 100, bytesMax: 1_000, isDown: false, withValues: false };
    return answerOf(ask(system, { kind: 'range', ...prefixRange(prefix), ...limits })).rows.length;
  };

  return { system, send, count };
}

test.each([
  ['a command', [put(z, 'new')], {}],
  ['an eventual write', [put(a, 'new')], { isEventual: true }],
  ['a transaction in one cell', [transaction(put(a, 'new'), put(b, 'new'))], {}],
  ['a commit group', [transaction(put(a, 'new'), put(z, 'new')), transaction(put(b, 'new'), put(z, 'new'))], {}],
  ['a two-phase commit', [transaction(put(a, 'new'), put(z, 'new'))], { commit: 'twoPhase' }],
  ['a pipeline', [a, z, a, z, a, z, a, z].map((key) => put(key, 'new')), { connectionOrder: 1 }],
  ['a script', [script()], {}],
  ['a script over two cells', [script(z)], {}],
])('TX-33: %s takes effect only in an epoch that is not fenced', (_, commands, how) => {
  const { system, send, count } = fencedSystem();
  const sendIn = (storeEpoch) => send(...commands.map((command) => [command, { ...how, storeEpoch }]));
  // A pipeline becomes a run only if its cells have just answered.
  send(...[a, z].map((key) => [{ kind: 'delete', keys: [key] }]));

  expect(sendIn(1)).toEqual(commands.map(() => (how.isEventual ? 'done' : 'fenced')));
  expect(count()).toBe(0);

  expect(sendIn(2)).toEqual(commands.map(() => 'done'));
  expect(count()).toBeGreaterThan(0);
  expect(problems(system)).toEqual([]);
});

test('TX-33: calls of one turn keep their own epochs', () => {
  const { send } = fencedSystem();
  const epochs = [2, 1, undefined, 1, 2];

  for (const command of [put(a, 'new'), transaction(put(a, 'new'), put(z, 'new'))])
    expect(send(...epochs.map((storeEpoch) => [command, { storeEpoch }]))).toEqual(
      epochs.map((storeEpoch) => (storeEpoch === 1 ? 'fenced' : 'done')),
    );
});
