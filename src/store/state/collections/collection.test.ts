import { beforeAll, expect, test } from 'vitest';
import {
  edit,
  elementRows,
  namesFrom,
  query,
  rename,
  sadd,
  scoring,
  zadd,
} from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, emptyBytes, levelFor } from '../../../foundation/base/index.ts';
import { type Edit, elementPrefix, type SimpleCommand, type Span } from '../../command/index.ts';

const count = 8_000;
const names = namesFrom(0, count);
const cell = new LoggedState().raise(levelFor.largeCollections);
const scores: Span = { kind: 'scores', from: 10, withoutFrom: false, to: count - 10, withoutTo: false };
const middle: Span = { kind: 'places', first: count / 2, last: count / 2 + 1 };
const select = (span: Span, skip: number) =>
  query('z', 'sortedSet', { kind: 'selected', selection: { span, isDown: true, skip, countMax: 2 } });
const editList = (does: Edit) => edit('l', 'list', does);
const sum = { weights: [], aggregate: 'sum' } as const;

beforeAll(() => {
  for (const command of [zadd('z', names), sadd('s', names), sadd('small', ['n1', 'other'])]) cell.run(command);
  cell.run(editList({ kind: 'push', values: names.map(bytesOfText), atEnd: true, whenPresent: false }));
});

test.each<[string, SimpleCommand, number]>([
  ['ZRANK', query('z', 'sortedSet', { kind: 'rank', name: 'n4000', isDown: true }), 6],
  ['ZCOUNT', query('z', 'sortedSet', { kind: 'countIn', span: scores }), 8],
  ['ZRANGE in the middle', select(middle, 0), 6],
  ['LIMIT with a large offset', select(scores, count / 2), 12],
  ['ZADD', zadd('z', ['new']), 12],
  ['ZREMRANGEBYRANK in the middle', edit('z', 'sortedSet', { kind: 'removeIn', span: middle }), 12],
  ['SINTER with a small set', { kind: 'combine', keys: ['s', 'small'], how: 'intersection' }, 8],
  ['ZINTER with a small set', { kind: 'combineScores', keys: ['z', 'small'], how: 'intersection', ...sum }, 8],
  ['ZDIFF of a small set', { kind: 'combineScores', keys: ['small', 'z'], how: 'difference', ...sum }, 8],
  ['LREM near the head', editList({ kind: 'removeValues', count: 1, value: bytesOfText('n2') }), 20],
  ['LREM near the tail', editList({ kind: 'removeValues', count: -1, value: bytesOfText('n7997') }), 20],
  ['LINSERT', editList({ kind: 'insert', pivot: bytesOfText('n3'), value: emptyBytes, before: true }), 20],
  ['RENAME', rename('s', 't'), 4],
  ['LTRIM to a few', editList({ kind: 'trim', first: 5, last: 9 }), 200],
  ['ZREMRANGEBYSCORE of nearly all', edit('z', 'sortedSet', { kind: 'removeIn', span: scores }), 250],
])('%s touches few rows of a large collection', (_name, command, rowsMax) => {
  cell.restart();
  const readBefore = cell.storage.rowsRead;
  expect(cell.run(command).kind).not.toBe('error');

  const batch = cell.state.freeze();
  cell.storage.commit(batch);
  cell.state.committed();
  const written = batch.rows.filter(({ key }) => key.startsWith(elementPrefix)).length;
  expect(cell.storage.rowsRead - readBefore + written).toBeLessThanOrEqual(rowsMax);
});

test('a small sorted set has one row besides its members', () => {
  const small = new LoggedState().raise(levelFor.largeCollections);
  small.run(zadd('z', namesFrom(0, 50)));
  small.checkpoint();
  expect(elementRows(small)).toHaveLength(51);
});

test('any damaged row of a sorted set marks the state as damaged, and fails no assertion', () => {
  const long = namesFrom(0, 40).map((name) => name.padStart(200));
  const damaged = new LoggedState().raise(levelFor.largeCollections);
  damaged.run(edit('z', 'sortedSet', scoring(long.map((name) => ({ name, score: 0 })))));
  damaged.checkpoint();

  for (const row of elementRows(damaged)) {
    damaged.storage.damaged.add(row);
    damaged.state.load(damaged.range);
    damaged.apply([{ sequence: damaged.sequence, command: edit('z', 'sortedSet', { kind: 'remove', names: long }) }]);
    expect(damaged.state.isDamaged).toBe(true);
    damaged.storage.damaged.clear();
  }
});
