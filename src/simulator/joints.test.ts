import { expect, test } from 'vitest';
import { answerOf, ask, problems, put, servingSystem, timeoutMs } from '../../test/fixtures/rigs/servingSystem.ts';
import { bytesOfText, textOfBytes } from '../foundation/base/index.ts';
import type { Command } from '../store/command/index.ts';
import type { Reply } from '../store/router/index.ts';
import type { SimulatedSystem } from './simulatedSystem.ts';

/** Three peers and two cells: the second begins at m. */
function system(seed: number): SimulatedSystem {
  const subject = servingSystem(seed);
  ask(subject, { kind: 'border', at: 'm' });
  subject.universe.runFor(1_000);
  return subject;
}

function putMany(values: Record<string, string>): Command {
  const entries = Object.entries(values).map(([key, value]) => ({ key, value: bytesOfText(value) }));
  return { kind: 'putMany', entries, whenAllAbsent: false };
}

/** Sends all commands at the same moment, each through the named peer, and returns the answers. */
function askAll(subject: SimulatedSystem, requests: readonly (readonly [string, Command])[]): unknown[] {
  const replies: (Reply | 'lost')[] = [];
  requests.forEach(([via, command], i) => {
    subject.ask(command, timeoutMs, (reply) => void (replies[i] = reply), via);
  });
  subject.universe.runFor(timeoutMs + 1_000, () => Object.keys(replies).length === requests.length);
  return replies.map(answerOf);
}

function valuesOf(subject: SimulatedSystem, keys: readonly string[]): (string | undefined)[] {
  const { answers } = answerOf(ask(subject, { kind: 'getMany', keys })) as { answers: { value?: Uint8Array }[] };
  return answers.map(({ value }) => value && textOfBytes(value));
}

/** Number of votes that the cells have cast for transactions. */
function votesOf(subject: SimulatedSystem): number {
  subject.universe.runFor(1_000);
  return subject.leaders().reduce((sum, { transactions }) => sum + transactions.votes, 0);
}

test('transactions that start together cost each cell one vote', () => {
  const subject = system(1);
  const before = votesOf(subject);
  const numbers = Array.from({ length: 20 }, (_, i) => String(i));
  const answers = askAll(
    subject,
    numbers.map((n) => ['b', putMany({ [`a${n}`]: n, [`z${n}`]: n })]),
  );
  expect(answers).toMatchObject(numbers.map(() => ({ kind: 'ok' })));
  expect(votesOf(subject) - before).toBe(2);
  expect(valuesOf(subject, [...numbers.map((n) => `a${n}`), ...numbers.map((n) => `z${n}`)])).toEqual([
    ...numbers,
    ...numbers,
  ]);
  expect(problems(subject)).toEqual([]);
});

test('transactions with possibly large answers go separately, because a cell answers a group in one message', () => {
  const subject = system(5);
  const before = votesOf(subject);
  const previous = (n: string): Command => {
    const a = put(`a${n}`, n);
    const z = put(`z${n}`, n);
    return { kind: 'transaction', checks: [], ranges: [], commands: [{ ...a, returnPrevious: true } as never, z] };
  };
  const answers = askAll(subject, [
    ['b', previous('1')],
    ['b', previous('2')],
  ]);
  expect(answers).toMatchObject([{ kind: 'executed' }, { kind: 'executed' }]);
  expect(votesOf(subject) - before).toBe(4);
});

test('each transaction of a group gets the answers to its own commands', () => {
  const subject = system(2);
  ask(subject, putMany({ a1: 'old', z1: 'old', a2: 'old' }));
  const answers = askAll(subject, [
    ['b', { kind: 'delete', keys: ['a1', 'z1'] }],
    ['b', putMany({ a3: 'new', z3: 'new' })],
    ['b', { kind: 'delete', keys: ['a2', 'z2'] }],
  ]);
  expect(answers).toMatchObject([{ kind: 'integer', value: 2 }, { kind: 'ok' }, { kind: 'integer', value: 1 }]);
  expect(problems(subject)).toEqual([]);
});

test('two transactions on the same key have different versions, and the key has the version of its value', () => {
  const subject = system(3);
  const answers = askAll(subject, [
    ['b', putMany({ a: 'first', z: 'first' })],
    ['b', putMany({ a: 'second', z: 'second' })],
  ]) as { version: number }[];
  const [first, second] = answers.map(({ version }) => version);
  expect(first).not.toBe(second);
  const held = answerOf(ask(subject, { kind: 'get', key: 'a' })) as { value: Uint8Array; version: number };
  expect(held.version).toBe(textOfBytes(held.value) === 'first' ? first : second);
  expect(valuesOf(subject, ['a', 'z'])).toEqual([textOfBytes(held.value), textOfBytes(held.value)]);
  expect(problems(subject)).toEqual([]);
});

test('all transactions of a group succeed, even if some of them conflict with others', () => {
  const subject = system(4);
  const names = ['a', 'b', 'c'];
  const requests = Array.from({ length: 30 }, (_, i): [string, Command] => {
    const text = String(i);
    return [names[i % 3]!, putMany({ [`a${i % 7}`]: text, [`z${i % 7}`]: text })];
  });
  expect(askAll(subject, requests)).toMatchObject(requests.map(() => ({ kind: 'ok' })));
  const keys = Array.from({ length: 7 }, (_, i) => i);
  expect(
    valuesOf(
      subject,
      keys.map((i) => `a${i}`),
    ),
  ).toEqual(
    valuesOf(
      subject,
      keys.map((i) => `z${i}`),
    ),
  );
  expect(problems(subject)).toEqual([]);
});
