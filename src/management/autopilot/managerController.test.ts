import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { reservedFrom } from '../../foundation/base/index.ts';
import { RecordClient, systemRecords } from '../../store/records/index.ts';
import type { Call } from '../../store/router/index.ts';
import { ManagerController, returnsIn } from './managerController.ts';
import type { Decision } from './records/decision.ts';

test('AUTO-3: two orders that are written at the same time are both kept', () => {
  const cell = new LoggedState(undefined, { range: { from: reservedFrom, to: undefined } });
  const sent: Omit<Call, 'reply'>[] = [];
  const calls = new RecordClient((call) => sent.push(call));
  const answerAll = (): void => {
    for (let call = sent.shift(); call !== undefined; call = sent.shift())
      calls.onReply({ kind: 'done', tag: call.tag, answer: cell.run(call.command) });
  };
  const manager = new ManagerController(calls, 'a', () => 0);
  manager.tick(true);
  answerAll();
  const failures: unknown[] = [];
  manager.perform({ kind: 'copies', replicas: 5 }, (failure) => failures.push(failure));
  manager.perform({ kind: 'damp', peer: 'b', band: 2 }, (failure) => failures.push(failure));
  answerAll();
  let orders: unknown;
  calls.get([systemRecords.orders], (records) => (orders = records?.[0]?.value));
  answerAll();
  expect([failures, orders]).toEqual([[undefined, undefined], { replicas: 5, bands: { b: 2 }, demoted: {} }]);
});

test('a leader that leaves a slow disk is no return of the loop that gave it', () => {
  const transfer = (loop: Decision['loop'], atMs: number, from: string, to: string): Decision => {
    const action = { kind: 'lead', cell: '1', from, to } as const;
    return { number: atMs, atMs, loop, axis: 'tune', by: from, action, evidence: {}, expected: {}, state: 'done' };
  };
  const given = transfer('lead', 1, 'a', 'b');
  expect([...returnsIn([given, transfer('lead', 2, 'b', 'a')])]).toEqual([['a', 1]]);
  expect([...returnsIn([given, transfer('slowPeer', 2, 'b', 'a')])]).toEqual([]);
});
