import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ScriptedCell } from '../../../../test/fixtures/rigs/scriptedCell.ts';
import { anyCollectionCommand, collectionKeys } from '../../../../test/fixtures/store/anyCollectionCommand.ts';
import { anyCommand } from '../../../../test/fixtures/store/anyCommand.ts';
import { anyFieldCommand } from '../../../../test/fixtures/store/anyFieldCommand.ts';
import { anyListCommand } from '../../../../test/fixtures/store/anyListCommand.ts';
import { anySortedCommand } from '../../../../test/fixtures/store/anySortedCommand.ts';
import { bytesOfText, levelFor } from '../../../foundation/base/index.ts';
import { isRead } from '../../command/index.ts';

const increment = { kind: 'increment', key: 'n', by: 1 };
const get = { kind: 'get', key: 'n' };
const put = (key, text, expiry = { kind: 'never' }) => ({
  kind: 'put',
  key,
  value: bytesOfText(text),
  when: { kind: 'always' },
  expiry,
  returnPrevious: false,
});
const push = (count) => ({
  kind: 'collectionEdit',
  key: 'a',
  of: 'list',
  does: { kind: 'push', values: Array(count).fill(bytesOfText('x')), atEnd: true, whenPresent: false },
});

test('an entry runs while another is in flight, and no script runs twice', () => {
  const cell = new ScriptedCell();

  expect(cell.propose([[increment], [increment]]).hasChange).toBe(true);
  expect(cell.propose([[increment]]).hasChange).toBe(true);
  expect(cell.propose([[increment]])).toBeUndefined();

  expect([cell.applyNext(), cell.applyNext()]).toEqual([['done', 'done'], ['done']]);
  expect(cell.runs).toBe(3);
  cell.expectSameRows();
});

test('the leader keeps its trial, and writes nothing when it applies the entry', () => {
  const cell = new ScriptedCell();
  cell.propose([[push(100)]]);
  const { pendingBytes } = cell.leader.state;

  cell.applyNext();
  expect([cell.leader.state.pendingBytes, cell.follower.state.pendingBytes]).toEqual([pendingBytes, pendingBytes]);
});

test('SCRIPT-9: no read sees a trial, and its entry still takes effect', () => {
  const cell = new ScriptedCell();
  cell.propose([[increment]]);

  cell.read(get);
  expect(cell.applyNext()).toEqual(['done']);
  cell.read(get);
});

test('the keys that a script only reads count for the size of its change', () => {
  const cell = new ScriptedCell();
  const keys = Array.from({ length: 20 }, (_, i) => `${i}`.padEnd(60_000, 'k'));

  expect(cell.propose([[increment, { kind: 'exists', keys }]]).hasChange).toBe(false);
  expect(cell.applyNext()).toEqual(['done']);
});

test('SCRIPT-9: a rename, which may look at the homes of all keys, reverts a trial of other keys', () => {
  const cell = new ScriptedCell();
  cell.propose([{ kind: 'rename', key: 'x', to: 'y', whenAbsent: false }]);
  const before = cell.leader.state.size;
  cell.propose([[push(100)]]);

  cell.applyNext();
  expect(cell.leader.state.size).toEqual(before);
});

test('SCRIPT-9: a deposed leader drops its trial, also if it leads again at once', () => {
  const cell = new ScriptedCell();
  cell.propose([[increment]]);
  cell.depose(0);

  cell.propose([[increment]]);
  expect([cell.applyNext(), cell.applyNext()]).toEqual([[], ['done']]);
  cell.expectSameRows();
});

test('SCRIPT-1: a change has no effect if one of its keys has changed, nor has the one that builds on it', () => {
  const cell = new ScriptedCell();
  cell.propose([[increment], [put('other', 'value')]]);
  cell.propose([[increment]]);

  const drafted = cell.inFlight.splice(0);
  cell.leader.timeMs -= 1;
  cell.depose(0, [put('n', '7')]);
  cell.inFlight.push(...drafted);

  expect([1, 2, 3].map(() => cell.applyNext())).toEqual([['done'], ['locked', 'locked'], ['locked']]);
  cell.expectSameRows();
});

test('a small write to a long value is logged as its command', () => {
  const cell = new ScriptedCell();
  cell.propose([put('a', 'x'.repeat(100_000))]);
  cell.applyNext();

  const entry = cell.propose([[{ kind: 'append', key: 'a', value: bytesOfText('y') }]]);
  expect(entry.bytes.length).toBeLessThan(200);
  expect(cell.applyNext()).toEqual(['done']);
});

test('TX-26: no script takes an element that an earlier one has added for a blocked client', () => {
  const cell = new ScriptedCell();
  cell.propose([{ kind: 'wait', key: 'a', of: 'list', waiter: 'client', leaseMs: 1_000, target: undefined }]);
  cell.applyNext();

  cell.propose([[push(1)], [push(1)], [{ kind: 'popFirst', keys: ['a'], of: 'list', count: 1, atEnd: false }]]);
  expect(cell.applyNext()).toEqual(['done', 'done']);
});

test('UP-3: below its feature level no entry has a net change', () => {
  expect(new ScriptedCell(levelFor.netChanges - 1).propose([[increment]]).hasChange).toBe(false);
});

const anySimple = fc.oneof(
  { weight: 4, arbitrary: anyCommand.filter(({ kind }) => kind !== 'clear') },
  { weight: 3, arbitrary: anyCollectionCommand.filter(({ kind }) => kind !== 'clear') },
  { weight: 3, arbitrary: anyFieldCommand },
  { weight: 2, arbitrary: anyListCommand },
  { weight: 2, arbitrary: anySortedCommand },
  { weight: 1, arbitrary: fc.constant(push(130)) },
);
const anyScript = fc.array(anySimple, { minLength: 1, maxLength: 4 });
const anyRequests = fc.array(fc.oneof({ weight: 5, arbitrary: anyScript }, { weight: 1, arbitrary: anySimple }), {
  minLength: 1,
  maxLength: 4,
});
const anyStep = fc.oneof(
  { weight: 6, arbitrary: fc.record({ requests: anyRequests, areOrdered: fc.boolean() }) },
  { weight: 6, arbitrary: fc.constant({ applies: true }) },
  { weight: 2, arbitrary: fc.record({ laterMs: fc.oneof(fc.nat(20), fc.constant(100)) }) },
  { weight: 2, arbitrary: fc.record({ read: anySimple.filter(isRead) }) },
  { weight: 1, arbitrary: fc.record({ kept: fc.nat(2), own: fc.array(anySimple, { maxLength: 2 }) }) },
  { weight: 1, arbitrary: fc.constant({ checkpoints: true }) },
);

test('any scripts give the rows, the answers and the changes of their commands', async () => {
  const property = fc.property(fc.array(anyStep, { minLength: 30, maxLength: 60 }), (steps) => {
    const cell = new ScriptedCell();

    for (const step of steps) {
      if (step.requests) cell.propose(step.requests, step.areOrdered);
      if (step.applies) cell.applyNext();
      if (step.read) cell.read(step.read);
      if (step.own) cell.depose(step.kept, step.own);
      if (step.checkpoints) cell.expectSameRows();
      cell.leader.timeMs += step.laterMs ?? 0;
    }

    while (cell.inFlight.length > 0) cell.applyNext();
    for (const key of collectionKeys) cell.read({ kind: 'contents', key });
    cell.expectSameRows();
  });

  await fc.assert(property, {
    seed: Number(process.env.SELFMAN_SEED ?? 1),
    numRuns: Number(process.env.SELFMAN_RUNS ?? 60),
  });
});
