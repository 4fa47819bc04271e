import { assert, expect, test } from 'vitest';
import { keyAfter, lowestKey } from '../../base/index.ts';
import type { Command } from '../../command/index.ts';
import { OrderedCallQueues } from '../ordering/orderedCalls.ts';
import type { Destination } from '../pending.ts';
import { type Pending, pendingOf } from '../pending.ts';
import { Dispatcher } from './dispatcher.ts';
import { Routes } from './routes.ts';

const nobody = { members: [], degrees: [], learners: [], leader: '', leaderAddress: '', isFull: false };

/**
 * Calls of order 7, named by cell, key and number. A `W` in front makes a write, and several letters name several keys.
 */
class Line {
  readonly orderedCallQueues = new OrderedCallQueues();
  readonly gone: string[] = [];
  readonly unknown = new Set<string>();
  readonly cells = new Map<string, Destination>();
  readonly #open = new Map<string, Pending>();

  ask(...names: string[]): void {
    for (const name of names) this.orderedCallQueues.add(callOf(name));
    this.pump();
  }

  pump(): void {
    this.orderedCallQueues.startReady(
      7,
      (pending) => this.#headingOf(pending),
      (pending) => {
        this.gone.push(nameOf(pending));
        this.#open.set(nameOf(pending), pending);
      },
    );
  }

  end(...names: string[]): void {
    for (const name of names) if (this.orderedCallQueues.finish(this.#open.get(name)!)) this.pump();
  }

  #headingOf(pending: Pending): Destination {
    const cell = nameOf(pending).replace('W', '')[0]!;
    if (this.unknown.has(cell)) return 'none yet';
    if (cell === '*') return 'many cells';
    if (!this.cells.has(cell)) this.cells.set(cell, { cell });
    return this.cells.get(cell)!;
  }
}

function callOf(name: string): Pending {
  const reply = { tell: () => undefined } as never;
  const keys = [...name.replace(/^W?.|\d+$/g, '')];
  const command: Command =
    name === 'aall0' ? { kind: 'count' } : name.startsWith('W') ? { kind: 'delete', keys } : { kind: 'exists', keys };
  const call = { command, timeoutMs: 10, reply, tag: 0, connectionOrder: 7 };
  const pending = pendingOf(call, new Uint8Array(0), !name.startsWith('W'), Number(/\d+$/.exec(name)![0]) * 10);
  names.set(pending, name);
  return pending;
}

const names = new WeakMap<Pending, string>();
const nameOf = (pending: Pending): string => names.get(pending)!;

test('calls of an order that touch different keys are independent, also in different cells', () => {
  const line = new Line();
  line.ask('Wax1', 'Wbz2', 'ay3', 'W*uv4', '*st5');
  expect(line.gone).toEqual(['Wax1', 'Wbz2', 'ay3', 'W*uv4', '*st5']);
});

test('writes of a key are sent to one cell together, which keeps their order, and so are reads', () => {
  const line = new Line();
  line.ask('Wbz1', 'Wax2', 'Wax3', 'ay4', 'ay5');
  expect(line.gone).toEqual(['Wbz1', 'Wax2', 'Wax3', 'ay4', 'ay5']);
});

test('a read waits for earlier writes of its key, a write for earlier reads, and later calls for them', () => {
  const line = new Line();
  line.ask('Wax1', 'Wax2', 'ax3', 'az4', 'Wax5');
  expect(line.gone).toEqual(['Wax1', 'Wax2']);
  line.end('Wax2');
  expect(line.gone).toEqual(['Wax1', 'Wax2']);
  line.end('Wax1');
  expect(line.gone).toEqual(['Wax1', 'Wax2', 'ax3', 'az4']);
  line.end('az4', 'ax3');
  expect(line.gone.at(-1)).toBe('Wax5');
});

test('calls over many cells wait for calls that share a key with them, reads or writes', () => {
  const line = new Line();
  line.ask('W*xy1', 'W*yz2', 'Wax3');
  expect(line.gone).toEqual(['W*xy1']);
  line.end('W*xy1');
  expect(line.gone).toEqual(['W*xy1', 'W*yz2', 'Wax3']);
});

test('if a key has moved, or may have, its calls wait for those that were sent to the old cell', () => {
  const line = new Line();
  line.ask('Wax1');
  line.cells.set('a', { cell: 'a' });
  line.ask('Waz2', 'Wax3');
  expect(line.gone).toEqual(['Wax1', 'Waz2']);
  line.end('Wax1');
  expect(line.gone).toEqual(['Wax1', 'Waz2', 'Wax3']);
});

test('a call that touches more than named keys is sent only together with similar ones', () => {
  const line = new Line();
  line.ask('Wax1', 'aall0', 'az3');
  expect(line.gone).toEqual(['Wax1']);
  line.end('Wax1');
  expect(line.gone).toEqual(['Wax1', 'aall0', 'az3']);
  line.ask('Way4');
  line.end('az3');
  expect(line.gone).toHaveLength(3);
  line.end('aall0');
  expect(line.gone.at(-1)).toBe('Way4');
});

test('a call whose cell is unknown delays those after it', () => {
  const line = new Line();
  line.unknown.add('b');
  line.ask('bx1', 'az2');
  expect(line.gone).toEqual([]);
  line.unknown.clear();
  line.pump();
  expect(line.gone).toEqual(['bx1', 'az2']);
});

test('calls whose timeout has passed are removed, and later ones can go', () => {
  const line = new Line();
  line.ask('Wax1', 'ax2', 'ay3', 'Wax4');
  expect(line.orderedCallQueues.expire(30).map(nameOf)).toEqual(['ax2', 'ay3']);
  line.pump();
  expect(line.gone).toEqual(['Wax1', 'Wax4']);
  line.end('Wax1', 'Wax4');
  expect(line.orderedCallQueues.waiting).toEqual([]);
});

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
  dispatcher.dispatch(pendingOf({ ...callOf('ax1').call, command }, new Uint8Array(0), true, 100));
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
  const call = { ...callOf('ax1').call, command, order: 0 };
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
    ...callOf('ax1').call,
    command: { kind: 'resolve', session: '1.gone', sequence: 1 } as const,
    order: 0,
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
  const call = { ...callOf('ax1').call, command, connectionOrder: 0 };
  const shunned = { avoidedCell: { cell: 'one', version: 3 }, isPart: true };
  dispatcher.dispatch(pendingOf(call, new Uint8Array(0), true, 100, shunned));
  expect(states).toMatchObject([{ kind: 'done', answer: { kind: 'error', problem: 'moved' } }]);
});
