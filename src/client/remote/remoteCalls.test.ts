import { expect, test } from 'vitest';
import { answerOf, put, servingSystem } from '../../../test/servingSystem.ts';
import { fullRange } from '../../base/index.ts';
import type { Command } from '../../command/index.ts';
import { changesCommand, type Reply } from '../../router/index.ts';
import type { SimulatedSystem } from '../../simulator/simulatedSystem.ts';
import type { ClientHost } from './clientHost.ts';
import { RemoteCalls } from './remoteCalls.ts';

const get: Command = { kind: 'get', key: 'k' };
const increment: Command = { kind: 'increment', key: 'k', by: 1 };

/** A client of simulated peers. The address `other` is a peer of `otherSystem`. */
function clientOf(system: SimulatedSystem, addresses: readonly string[], otherSystem?: SimulatedSystem) {
  const silent = new Set<string>();
  const host: ClientHost = {
    after: (delayMs, run) => system.after(delayMs, run),
    atTurnEnd: (run) => system.after(0, run),
    dial: (address, events) => {
      const { universe, hosts } = address === 'other' ? otherSystem! : system;
      let isClosed = false;
      const connection = universe.connect(universe.hosts.get(address) ?? hosts[0]!, {
        data: (bytes) => void (isClosed || silent.has(address) || events.onData(bytes)),
        closed: () => void (isClosed || events.onClosed({ kind: 'unreachable', reason: 'closed' })),
      });
      return { write: (bytes) => connection.send(bytes), close: () => void (isClosed = true) };
    },
  };
  const calls = new RemoteCalls(addresses, [], host);
  const begin = (command: Command): (() => Reply) => {
    const replies: Reply[] = [];
    calls.call(command, 5_000, {}, (reply) => replies.push(reply));
    return () => {
      for (let ms = 0; replies.length === 0 && ms < 30_000; ms += 10)
        for (const one of [system, otherSystem]) one?.universe.runFor(10);
      expect(replies).toHaveLength(1);
      return replies[0]!;
    };
  };
  return { calls, silent, begin, call: (command: Command) => begin(command)() };
}

const namesOf = ({ hosts }: SimulatedSystem): string[] => hosts.map(({ name }) => name);

test('a peer that goes silent is left: the read is sent again, and the write is unknown and executed once', () => {
  const system = servingSystem(1);
  const names = namesOf(system);
  const { calls, silent, begin, call } = clientOf(system, names);
  expect(answerOf(call(increment))).toEqual({ kind: 'integer', value: 1 });
  silent.add(names[0]!);
  const [write, read] = [begin(increment), begin(get)];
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
  const { calls, begin, call } = clientOf(system, names);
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
  const { calls, call } = clientOf(system, names);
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
  const { call } = clientOf(system, [isolated.name, others[0]!.name]);
  const poll = changesCommand(fullRange, answerOf(call(changesCommand(fullRange, undefined, false))).next, false);
  system.universe.network.partition([[isolated], others]);
  system.universe.runFor(3_000);
  clientOf(system, [others[1]!.name]).call(increment);
  expect([call(poll), call(poll), call(poll)].at(-1)).toMatchObject({ answer: { changes: [{ key: 'k' }] } });
});

test('a silent first address is skipped, and after a long outage of all the client works again', () => {
  const system = servingSystem(8);
  const names = namesOf(system);
  const { silent, call } = clientOf(system, names);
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
  const { silent, call } = clientOf(system, [...namesOf(system), 'other'], servingSystem(5, 1));
  call(increment);
  silent.add(namesOf(system)[0]!);
  expect(call(get)).toMatchObject({ kind: 'refused', reason: expect.stringContaining('belongs to another system') });
});

test('more calls than fit on a connection wait their turn, and close answers those that are left', () => {
  const system = servingSystem(6, 1);
  const { calls, begin, call } = clientOf(system, namesOf(system));
  const many = Array.from({ length: 3_000 }, () => begin(increment));
  expect(answerOf(many.at(-1)!())).toEqual({ kind: 'integer', value: 3_000 });
  const rest = Array.from({ length: 1_001 }, () => begin(increment));
  calls.close();
  expect([rest[0]!().kind, rest[1_000]!().kind, call(get).kind]).toEqual(['unknown', 'refused', 'refused']);
  expect(calls.openWrites).toBe(0);
});
