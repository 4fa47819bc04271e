import { expect, test } from 'vitest';
import { answerOf, put, servingSystem } from '../../../../test/fixtures/rigs/servingSystem.ts';
import { simulatedClient } from '../../../../test/fixtures/store/simulatedClient.ts';
import { fullRange } from '../../../foundation/base/index.ts';
import type { SimulatedSystem } from '../../../simulator/simulatedSystem.ts';
import type { Command } from '../../../store/command/index.ts';
import { changesCommand } from '../../../store/router/index.ts';

const get: Command = { kind: 'get', key: 'k' };
const increment: Command = { kind: 'increment', key: 'k', by: 1 };

const namesOf = ({ hosts }: SimulatedSystem): string[] => hosts.map(({ name }) => name);

test('a peer that goes silent is left: the read is sent again, and the write is unknown and executed once', () => {
  const system = servingSystem(1);
  const names = namesOf(system);
  const { calls, silent, begin, call } = simulatedClient(system, names);
  expect(answerOf(call(increment))).toEqual({ kind: 'integer', value: 1 });
  silent.add(names[0]!);
  const write = begin(increment);
  const read = begin(get);
  const beganMs = system.nowMs;
  const lost = write();
  expect(lost.kind).toBe('unknown');
  expect(read().kind).toBe('done');
  expect(system.nowMs - beganMs).toBeLessThan(4_500);
  expect(calls.address).toBe(names[1]);
  expect(answerOf(call(increment))).toEqual({ kind: 'integer', value: 3 });
  expect(answerOf(call({ kind: 'resolve', ...lost.operation }))).toMatchObject({ state: 'forgotten' });
});

test('a write that waits for a reservation holds up no other call, and keeps its connection', () => {
  const system = servingSystem(2);
  const names = namesOf(system);
  const { calls, begin, call } = simulatedClient(system, names);
  call({
    kind: 'reserve',
    key: 'k',
    holder: 'h',
    label: 'Ada',
    sinceMs: undefined,
    isExclusive: true,
    leaseMs: 60_000,
  });
  expect(call(put('k', 'late'))).toMatchObject({ kind: 'refused', blockedBy: 'reserved' });
  const blocked = Array.from({ length: 50 }, () => begin(increment));
  expect(call({ kind: 'release', key: 'k', holder: 'h' }).kind).toBe('done');
  expect(blocked.map((reply) => reply().kind)).toEqual(Array(50).fill('done'));
  expect(calls.address).toBe(names[0]);
});

test('a peer that is cut off from the others is left after one timeout', () => {
  const system = servingSystem(3);
  const names = namesOf(system);
  const { calls, call } = simulatedClient(system, names);
  call(increment);
  system.universe.network.partition([system.hosts.slice(0, 1), system.hosts.slice(1)]);
  expect(call(increment).kind).toBe('unknown');
  expect(call(get).kind).toBe('done');
  expect(calls.address).toBe(names[1]);
});

test.each([0, 1])('a client that only watches leaves peer %i when that is cut off', (index) => {
  const system = servingSystem(7);
  const isolated = system.hosts[index]!;
  const others = system.hosts.filter((host) => host !== isolated);
  const { call } = simulatedClient(system, [isolated.name, others[0]!.name]);
  const poll = changesCommand(fullRange, answerOf(call(changesCommand(fullRange, undefined, false))).next, false);
  system.universe.network.partition([[isolated], others]);
  system.universe.runFor(3_000);
  simulatedClient(system, [others[1]!.name]).call(increment);
  expect([call(poll), call(poll), call(poll)].at(-1)).toMatchObject({ answer: { changes: [{ key: 'k' }] } });
});

test('a silent first address is skipped, and after a long outage of all the client works again', () => {
  const system = servingSystem(8);
  const names = namesOf(system);
  const { silent, call } = simulatedClient(system, names);
  silent.add(names[0]!);
  expect(call(get).kind).toBe('done');
  for (const name of names) silent.add(name);
  for (let i = 0; i < 5; i++) expect(call(get).kind).toBe('refused');
  expect(call(increment)).toMatchObject({ kind: 'refused', reason: expect.stringContaining('does not answer') });
  silent.clear();
  expect(answerOf(call(increment))).toEqual({ kind: 'integer', value: 1 });
});

test('a client does not continue at a peer of another system', () => {
  const system = servingSystem(4, 1);
  const { silent, call } = simulatedClient(system, [...namesOf(system), 'other'], servingSystem(5, 1));
  call(increment);
  silent.add(namesOf(system)[0]!);
  expect(call(get)).toMatchObject({ kind: 'refused', reason: expect.stringContaining('belongs to another system') });
});

test('more calls than fit on a connection wait their turn, and close answers those that are left', () => {
  const system = servingSystem(6, 1);
  const { calls, begin, call } = simulatedClient(system, namesOf(system));
  const many = Array.from({ length: 3_000 }, () => begin(increment));
  expect(answerOf(many.at(-1)!())).toEqual({ kind: 'integer', value: 3_000 });
  const rest = Array.from({ length: 1_001 }, () => begin(increment));
  calls.close();
  expect([rest[0]!().kind, rest[1_000]!().kind, call(get).kind]).toEqual(['unknown', 'refused', 'refused']);
  expect(calls.openWrites).toBe(0);
});

test('an urgent call passes those that wait', () => {
  const system = servingSystem(7, 1);
  const { calls, begin, call } = simulatedClient(system, namesOf(system));
  call(get);

  const replies = [];
  const many = Array.from({ length: 3_000 }, () => begin(increment));
  calls.call(increment, 5_000, { isUrgent: true }, (reply) => replies.push(reply));
  many.at(-1)!();
  expect(replies[0].answer.value).toBeLessThan(1_100);
});
