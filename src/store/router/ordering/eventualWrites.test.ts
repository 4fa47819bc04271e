import { expect, test } from 'vitest';
import { bytesOfText } from '../../../foundation/base/index.ts';
import { type Command, isRead } from '../../command/index.ts';
import { EventualFigures } from '../eventualFigures.ts';
import { owedBytesMax } from '../limits.ts';
import { pendingOf } from '../pending.ts';
import type { Call, Reply } from '../storePort.ts';
import { EventualWrites } from './eventualWrites.ts';

const connection = 7;
const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
const put = (key: string): Command => ({ kind: 'put', key, value: bytesOfText('v'), ...always });
const get = (key: string): Command => ({ kind: 'get', key });

/** The eventual writes under test, with the answers that they gave and the calls that they released, by call number. */
class WritesRig {
  readonly figures = new EventualFigures();
  readonly answered: number[] = [];
  readonly gone: number[] = [];
  readonly notes: string[] = [];
  isFull = false;
  /** The calls that were sent, in order. */
  readonly sent: Call[] = [];
  #turn: (() => void)[] = [];
  readonly #eventualWrites = new EventualWrites(this.figures, {
    replies: { tell: (reply: Reply) => this.#eventualWrites.onDone(reply) } as never,
    isFull: () => this.isFull,
    dispatch: ({ call }) => void this.gone.push(call.tag),
    atTurnEnd: (run) => void this.#turn.push(run),
    note: (text) => void this.notes.push(text()),
  });

  ask(
    tag: number,
    command: Command,
    { connectionOrder: order = 0, bytes = 100, ...how }: Partial<Call> & { bytes?: number } = {},
  ) {
    const reply = { tell: () => void this.answered.push(tag) } as never;
    const call = this.#eventualWrites.take(
      { command, timeoutMs: 1_000, reply, tag, connectionOrder: order, ...how },
      bytes,
    );
    const pending = pendingOf(call, bytesOfText(''), isRead(command), 1_000);
    if (this.answered.includes(tag)) this.sent.push(call);
    else if (!this.#eventualWrites.mustWait(pending)) this.gone.push(tag);
  }

  write(tag: number, key: string, how: Partial<Call> = {}): void {
    this.ask(tag, put(key), { isEventual: true, ...how });
  }

  /** The cell has executed, or refused, the write that was sent with this index. */
  end(index: number, reply: Omit<Extract<Reply, { kind: 'refused' }>, 'tag'> | 'done' = 'done'): void {
    const { reply: ref, tag } = this.sent[index]!;
    ref.tell(reply === 'done' ? { kind: 'done', tag, answer: { kind: 'ok', version: 1 } } : { ...reply, tag });
    for (const run of this.#turn.splice(0)) run();
  }

  expire(nowMs: number): number[] {
    return this.#eventualWrites.expire(nowMs).map(({ call }) => call.tag);
  }
}

test('all calls of a connection are passed on in their order, so that no write overtakes a read', () => {
  const rig = new WritesRig();
  rig.write(1, 'a', { connectionOrder: connection });
  rig.write(2, 'b', { connectionOrder: connection });
  expect(rig.sent.map(({ connectionOrder: order }) => order)).toEqual([connection, connection]);
  rig.ask(3, get('c'), { connectionOrder: connection });
  rig.ask(4, put('c'), { connectionOrder: connection });
  expect(rig.answered).toEqual([1, 2]);
  expect(rig.gone).toEqual([3, 4]);
});

test('for programs, a call on one key waits for its writes, and a call on several keys for all writes', () => {
  const rig = new WritesRig();
  rig.write(1, 'a');
  rig.write(2, 'a');
  rig.write(3, 'b');
  const [first, second, other] = rig.sent.map(({ connectionOrder: order }) => order);
  expect([first === second, first === other, first! < 0]).toEqual([true, false, true]);
  rig.ask(4, get('b'));
  rig.ask(5, put('a'));
  rig.ask(6, get('c'));
  rig.ask(7, { kind: 'getMany', keys: ['c', 'd'] });
  rig.ask(8, { kind: 'count' });
  expect(rig.gone).toEqual([6, 8]);
  rig.end(2);
  expect(rig.gone).toEqual([6, 8, 4]);
  rig.end(0);
  rig.end(1);
  expect(rig.gone.slice(3).sort()).toEqual([5, 7]);
});

test('a waiting call does not wait for later writes, and not forever', () => {
  const rig = new WritesRig();
  rig.write(1, 'a');
  rig.ask(2, get('a'));
  rig.write(3, 'a');
  rig.ask(4, get('a'));
  rig.end(0);
  expect(rig.gone).toEqual([2]);
  expect(rig.expire(999)).toEqual([]);
  expect(rig.expire(1_000)).toEqual([4]);
  rig.end(1);
  expect(rig.gone).toEqual([2]);
});

test.each<[string, Command]>([
  ['with a condition', { kind: 'put', key: 'a', value: bytesOfText('v'), ...always, when: { kind: 'absent' } }],
  [
    'that returns the previous value',
    { kind: 'put', key: 'a', value: bytesOfText('v'), ...always, returnPrevious: true },
  ],
  ['of several keys', { kind: 'delete', keys: ['a', 'b'] }],
  ['of a key that is too long', put('k'.repeat(1_025))],
  ['that adds', { kind: 'increment', key: 'a', by: 1 }],
])('a write %s is answered when it is executed', (_, command) => {
  const rig = new WritesRig();
  rig.ask(1, command, { isEventual: true });
  expect([rig.answered, rig.gone]).toEqual([[], [1]]);
});

test('at the limit, or with a full disk, a write is answered when it is executed', () => {
  const rig = new WritesRig();
  rig.ask(1, put('a'), { isEventual: true, bytes: owedBytesMax });
  rig.write(2, 'b');
  rig.end(0);
  rig.write(3, 'b');
  rig.isFull = true;
  rig.write(4, 'c');
  expect([rig.answered, rig.gone]).toEqual([
    [1, 3],
    [2, 4],
  ]);
});

test('lost writes are counted, and reported once a turn', () => {
  const rig = new WritesRig();
  rig.write(1, 'a');
  rig.end(0, { kind: 'refused', reason: 'its disk is full' });
  expect(rig.figures).toMatchObject({ taken: 1, owed: 0, lost: 1 });
  expect(rig.notes).toEqual(['eventual writes that were already acknowledged are lost: 1 (its disk is full)']);
  expect(() => rig.end(0)).toThrow('TX-23');
});
