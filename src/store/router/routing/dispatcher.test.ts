import { assert, expect, test } from 'vitest';
import { keyAfter, lowestKey } from '../../../foundation/base/index.ts';
import type { Command } from '../../command/index.ts';
import { pendingOf } from '../pending.ts';
import { Dispatcher } from './dispatcher.ts';
import { Routes } from './routes.ts';

const nobody = { members: [], degrees: [], learners: [], leader: '', leaderAddress: '', isFull: false };

const anyCall = { timeoutMs: 10, reply: { tell: () => undefined }, tag: 0, connectionOrder: 0 };

test('a hint from before a split gives way to that of the new cell', () => {
  const routes = new Routes();
  routes.add({ cell: 'old', epoch: 1, from: lowestKey, to: undefined, ...nobody }, 1, 's');
  expect(routes.locate({ from: 'x', to: keyAfter('x') })).toBe(routes.get('old'));
  routes.add({ cell: 'new', epoch: 2, from: 'm', to: 't', ...nobody }, 1, 's');
  expect(routes.locate({ from: 'n', to: keyAfter('n') })).toBe(routes.get('new'));
  expect(routes.locate({ from: 'a', to: keyAfter('a') })).toBe(routes.get('old'));
  expect(routes.locate({ from: 'a', to: 'n' })).toBe('many cells');
  expect(routes.locate({ from: 'x', to: keyAfter('x') })).toBe('none yet');
  expect(routes.firstPart({ from: 'c', to: 'z' }, false)).toEqual({ from: 'c', to: 'm' });
  expect(routes.firstPart({ from: 'c', to: 'p' }, true)).toEqual({ from: 'm', to: 'p' });
  // The cell of the last key is unknown, so the call waits until it is known.
  expect(routes.firstPart({ from: 'c', to: 'z' }, true)).toEqual({ from: 'c', to: 'z' });
});

test('a range in descending order waits until the cell of its last key is known', () => {
  const routes = new Routes();
  routes.add({ cell: 'low', epoch: 2, from: lowestKey, to: 'm', ...nobody }, 1, 's');
  const targets: Command[] = [];
  const dispatcher = new Dispatcher(routes, {
    send: () => assert.fail('it was sent to one cell'),
    refuse: () => assert.fail('it was refused'),
    done: () => undefined,
    askPart: (_whole, part) => targets.push(part),
    transact: () => assert.fail('it is no transaction'),
  });
  const limits = { rowsMax: 9, bytesMax: 9, withValues: true, isDown: true };
  const command: Command = { kind: 'range', from: 'a', to: 'z', ...limits };
  dispatcher.dispatch(pendingOf({ ...anyCall, command }, new Uint8Array(0), true, 100));
  expect(targets).toEqual([]);
  routes.add({ cell: 'high', epoch: 2, from: 'm', to: undefined, ...nobody }, 1, 's');
  dispatcher.learned();
  expect(targets).toMatchObject([{ from: 'm', to: 'z' }]);
});

test('a question about an outcome that a closing cell rejects is sent to the cell that absorbs it', () => {
  const routes = new Routes();
  routes.add({ cell: 'low', epoch: 2, from: lowestKey, to: 'm', ...nobody }, 1, 's');
  routes.add({ cell: 'high', epoch: 2, from: 'm', to: undefined, ...nobody }, 1, 's');
  const targets: string[] = [];
  const dispatcher = new Dispatcher(routes, {
    send: ({ hint }) => targets.push(hint.cell),
    refuse: () => assert.fail('it was refused'),
    done: () => undefined,
    askPart: (_, part, then) => {
      targets.push(`${part.kind} ${(part as { at: string }).at}`);
      then({ kind: 'done', tag: 0, answer: { kind: 'outcome', state: 'unknownSession', answer: undefined } });
    },
    transact: () => assert.fail('it is no transaction'),
  });
  const command: Command = { kind: 'resolve', session: '1.high', sequence: 1 };
  const call = { ...anyCall, command };
  dispatcher.dispatch(pendingOf(call, new Uint8Array(0), true, 100, { avoidedCell: { cell: 'high', version: 1 } }));
  dispatcher.learned();
  expect(targets).toEqual([]);
  const united = { cell: 'low', epoch: 3, from: lowestKey, to: undefined, ...nobody };
  routes.get('low')!.learn(united, 2);
  routes.retire(united, 2);
  dispatcher.learned();
  expect(targets).toEqual([`resolveAt ${lowestKey}`]);
});

test('the outcome of an operation in a removed cell is requested from all others, the most likely one first', () => {
  const routes = new Routes();
  const cells = [
    { cell: 'low', epoch: 5, from: lowestKey, to: 'm', ...nobody },
    { cell: 'high', epoch: 5, from: 'm', to: undefined, ...nobody },
  ];
  for (const cell of cells) routes.add(cell, 1, 's');
  // The cell was merged into the lower one, which has been split since: its keys are in the upper part, its sessions in
  // the lower one.
  routes.add({ cell: 'gone', epoch: 2, from: 'p', to: undefined, ...nobody }, 1, 's');
  const targets: string[] = [];
  const states: string[] = [];
  const dispatcher = new Dispatcher(routes, {
    send: () => assert.fail('no known cell has the operation'),
    refuse: () => assert.fail('it was refused'),
    done: (_, reply) => states.push((reply as { answer: { state: string } }).answer.state),
    askPart: (_, part, then) => {
      const { at } = part as Command & { kind: 'resolveAt' };
      targets.push(at);
      const state = at === 'm' ? 'unknownSession' : 'never';
      then({ kind: 'done', tag: 0, answer: { kind: 'outcome', state, answer: undefined } });
    },
    transact: () => assert.fail('it is no transaction'),
  });
  const call = {
    ...anyCall,
    command: { kind: 'resolve', session: '1.gone', sequence: 1 } as const,
  };
  dispatcher.dispatch(pendingOf(call, new Uint8Array(0), true, 100));
  expect(targets).toEqual(['m', lowestKey]);
  expect(states).toEqual(['never']);
});

test('the coordinator repeats a vote that a cell rejects because it holds two participants by now', () => {
  const routes = new Routes();
  routes.add({ cell: 'one', epoch: 5, from: lowestKey, to: undefined, ...nobody }, 3, 's');
  const states: unknown[] = [];
  const dispatcher = new Dispatcher(routes, {
    send: () => assert.fail('it was turned away there'),
    refuse: () => assert.fail('it was refused'),
    done: (_, reply) => states.push(reply),
    askPart: () => assert.fail('it is a part'),
    transact: () => assert.fail('it is a part'),
  });
  const pieces = [{ from: 'a', to: 'b', commands: [], checks: [], ranges: [] }];
  const command = { kind: 'prepare', pieces } as unknown as Command;
  const call = { ...anyCall, command, connectionOrder: 0 };
  const shunned = { avoidedCell: { cell: 'one', version: 3 }, isPart: true };
  dispatcher.dispatch(pendingOf(call, new Uint8Array(0), true, 100, shunned));
  expect(states).toMatchObject([{ kind: 'done', answer: { kind: 'error', problem: 'moved' } }]);
});
