import { expect, test } from 'vitest';
import type { Command } from '../../command/index.ts';
import { callsPerWriteMax } from '../limits.ts';
import { type Destination, type Pending, pendingOf } from '../pending.ts';
import { OrderedCallQueues } from './orderedCallQueues.ts';

/**
 * Calls of order 7, named by cell, key and number. A `W` in front makes a write, and several letters name several keys.
 */
class Line {
  readonly gone: string[] = [];
  readonly dropped: string[] = [];
  readonly unknown = new Set<string>();
  readonly cells = new Map<string, Destination>();
  readonly open = new Map<string, Pending>();
  nowMs = 0;
  readonly queues = new OrderedCallQueues({
    runs: { arePossible: false, choose: () => undefined },
    nowMs: () => this.nowMs,
    destinationOf: (pending) => this.#headingOf(pending),
    send: (pending) => {
      this.gone.push(nameOf(pending));
      this.open.set(nameOf(pending), pending);
    },
    drop: (pending) => this.dropped.push(nameOf(pending)),
  });
  readonly #options;

  constructor(options = {}) {
    this.#options = options;
  }

  ask(...names: string[]): void {
    for (const name of names) this.queues.add(callOf(name, this.#options));
  }

  end(...names: string[]): void {
    for (const name of names) this.queues.finish(this.open.get(name)!, 'done');
  }

  #headingOf(pending: Pending): Destination {
    const cell = nameOf(pending).replace('W', '')[0]!;
    if (this.unknown.has(cell)) return 'none yet';
    if (cell === '*') return 'many cells';
    if (!this.cells.has(cell)) this.cells.set(cell, { cell });
    return this.cells.get(cell)!;
  }
}

function callOf(name: string, options: object): Pending {
  const reply = { tell: () => undefined } as never;
  const keys = [...name.replace(/^W?.|\d+$/g, '')];
  const command: Command =
    name === 'aall0' ? { kind: 'count' } : name.startsWith('W') ? { kind: 'delete', keys } : { kind: 'exists', keys };
  const call = { command, timeoutMs: 10, reply, tag: 0, connectionOrder: 7, ...options };
  const pending = pendingOf(call, new Uint8Array(0), !name.startsWith('W'), Number(/\d+$/.exec(name)![0]) * 10);
  names.set(pending, name);
  return pending;
}

const byKey = { isOrderedByKey: true };
const names = new WeakMap<Pending, string>();
const nameOf = (pending: Pending): string => names.get(pending)!;

test('by key: calls of an order that touch different keys are independent, also in different cells', () => {
  const line = new Line(byKey);
  line.ask('Wax1', 'Wbz2', 'ay3', 'W*uv4', '*st5');
  expect(line.gone).toEqual(['Wax1', 'Wbz2', 'ay3', 'W*uv4', '*st5']);
});

test('by key: writes of a key are sent to one cell together, which keeps their order, and so are reads', () => {
  const line = new Line(byKey);
  line.ask('Wbz1', 'Wax2', 'Wax3', 'ay4', 'ay5');
  expect(line.gone).toEqual(['Wbz1', 'Wax2', 'Wax3', 'ay4', 'ay5']);
});

test('by key: a read waits for earlier writes of its key, a write for earlier reads, and later calls for them', () => {
  const line = new Line(byKey);
  line.ask('Wax1', 'Wax2', 'ax3', 'az4', 'Wax5');
  expect(line.gone).toEqual(['Wax1', 'Wax2']);
  line.end('Wax2');
  expect(line.gone).toEqual(['Wax1', 'Wax2']);
  line.end('Wax1');
  expect(line.gone).toEqual(['Wax1', 'Wax2', 'ax3', 'az4']);
  line.end('az4', 'ax3');
  expect(line.gone.at(-1)).toBe('Wax5');
});

test('by key: calls over many cells wait for calls that share a key with them, reads or writes', () => {
  const line = new Line(byKey);
  line.ask('W*xy1', 'W*yz2', 'Wax3');
  expect(line.gone).toEqual(['W*xy1']);
  line.end('W*xy1');
  expect(line.gone).toEqual(['W*xy1', 'W*yz2', 'Wax3']);
});

test('by key: if a key has moved, or may have, its calls wait for those that were sent to the old cell', () => {
  const line = new Line(byKey);
  line.ask('Wax1');
  line.cells.set('a', { cell: 'a' });
  line.ask('Waz2', 'Wax3');
  expect(line.gone).toEqual(['Wax1', 'Waz2']);
  line.end('Wax1');
  expect(line.gone).toEqual(['Wax1', 'Waz2', 'Wax3']);
});

test('by key: a call that touches more than named keys is sent only together with similar ones', () => {
  const line = new Line(byKey);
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

test('by key: a call whose cell is unknown delays those after it', () => {
  const line = new Line(byKey);
  line.unknown.add('b');
  line.ask('bx1', 'az2');
  expect(line.gone).toEqual([]);
  line.unknown.clear();
  line.queues.startAll();
  expect(line.gone).toEqual(['bx1', 'az2']);
});

test('TX-8: a call waits for those in another cell, and a write for reads, whatever their keys', () => {
  const line = new Line();
  line.ask('Wax1', 'Way2', 'bz3', 'bu4', 'Wbv5');
  line.end('Way2');
  expect(line.gone).toEqual(['Wax1', 'Way2']);
  line.end('Wax1', 'bz3');
  expect(line.gone.slice(2)).toEqual(['bz3', 'bu4']);
  line.end('bu4', 'Wbv5');
  expect(line.queues.isIdle(7)).toBe(true);
});

test('reads follow the writes of their cell into the log, unless writes are rare or answers large', () => {
  const line = new Line();
  line.ask('Wax1', ...Array.from({ length: 99 }, (_, i) => `ay${i + 2}`));
  expect(line.gone).toHaveLength(callsPerWriteMax);
  expect(line.open.get('ay2')).toMatchObject({ isRead: false, isLoggedRead: true });
  line.end(...line.gone);
  expect(line.open.get('ay100')).toMatchObject({ isRead: true, isLoggedRead: false });

  const large = new Line({ meanAnswerBytes: 100_000 });
  large.ask('Wax1', 'ay2', 'Wax3', 'ay4');
  expect(large.gone).toHaveLength(3);
  large.end('Wax1');
  expect(large.open.get('ay4').isLoggedRead).toBe(true);
});

test('the timeout of a waiting call counts from the answer before it', () => {
  const line = new Line();
  line.ask('Wax1', 'Wbx2');
  line.nowMs = 500;
  line.queues.expire();
  line.end('Wax1');
  expect(line.open.get('Wbx2')).toMatchObject({ deadlineMs: 510, heldMs: 490 });
});

test('calls behind a write with an unknown outcome are refused, and behind a refused one only if they are late', () => {
  for (const [end, dropped] of [
    ['unknown', ['Wbx2', 'Wbx9']],
    ['refused', ['Wbx2']],
  ]) {
    const line = new Line();
    line.ask('Wax1', 'Wbx2', 'Wbx9');
    line.nowMs = 30;
    line.queues.finish(line.open.get('Wax1'), end);
    expect(line.dropped).toEqual(dropped);
  }
});

test('a call whose cell stays unknown is refused at its timeout, and later ones can go', () => {
  const line = new Line();
  line.unknown.add('b');
  line.ask('bx1', 'az9');
  line.nowMs = 30;
  line.queues.expire();
  expect([line.dropped, line.gone]).toEqual([['bx1'], ['az9']]);
});
