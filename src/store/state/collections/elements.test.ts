import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { elementRows, membersOf, namesFrom, sadd } from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, emptyBytes, type Key, levelFor } from '../../../foundation/base/index.ts';
import { type Command, type Edit, elementPrefix, type SimpleCommand } from '../../command/index.ts';
import { bulkRemovalRowsMin } from '../limits.ts';

const large = 2 * bulkRemovalRowsMin;
const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false } as const;
const remove: SimpleCommand = { kind: 'delete', keys: ['k'] };
const names = namesFrom(0, 20 * bulkRemovalRowsMin);
const edit = (of: 'list' | 'sortedSet', does: Edit): Command => ({ kind: 'collectionEdit', key: 'k', of, does });
const list = edit('list', { kind: 'push', values: names.map(bytesOfText), atEnd: true, whenPresent: false });
const members = names.map((name, score) => ({ name, score }));
const sorted = edit('sortedSet', {
  kind: 'score',
  members,
  when: 'always',
  than: 'any',
  increments: false,
  countsChanged: false,
});
const everyScore = { kind: 'scores', from: -1, withoutFrom: false, to: 1e9, withoutTo: false } as const;
const run = (command: Command) => (cell: LoggedState) => void cell.run(command);

test.each<[string, Command, (cell: LoggedState) => void]>([
  ['is deleted', sadd('k', names), run(remove)],
  ['is overwritten', sadd('k', names), run({ kind: 'put', key: 'k', value: emptyBytes, ...always })],
  [
    'is replaced by a combination',
    sadd('k', names),
    run({ kind: 'combineInto', keys: ['none'], how: 'union', to: 'k' }),
  ],
  ['is deleted in a transaction over several cells', sadd('k', names), (cell) => cell.prepare([remove])(true)],
  ['is trimmed to nothing', list, run(edit('list', { kind: 'trim', first: 1, last: 0 }))],
  [
    'loses all ranks',
    sorted,
    run(edit('sortedSet', { kind: 'removeIn', span: { kind: 'places', first: 0, last: -1 } })),
  ],
  ['loses all scores', sorted, run(edit('sortedSet', { kind: 'removeIn', span: everyScore }))],
  [
    'expires',
    sadd('k', names),
    (cell) => {
      cell.run({ kind: 'setExpiry', key: 'k', expiry: { kind: 'after', afterMs: 1 }, when: 'always' });
      cell.timeMs += 2;
      cell.apply([]);
    },
  ],
])('a large collection that %s leaves its rows to the engine', (_how, fill, removeIn) => {
  const cell = new LoggedState().raise(levelFor.bulkRemoval);
  cell.run(fill);
  cell.checkpoint();
  removeIn(cell);
  const batch = cell.state.freeze();
  expect(batch.rows.filter(({ key }) => key.startsWith(elementPrefix))).toEqual([]);
  cell.storage.commit(batch);
  cell.storage.settle();
  expect(elementRows(cell)).toHaveLength(0);
});

test('a sorted set keeps the members outside of a span that has only one of its ends', () => {
  const cell = new LoggedState().raise(levelFor.bulkRemoval);
  cell.run(sorted);
  const answer = cell.run(edit('sortedSet', { kind: 'removeIn', span: { ...everyScore, from: 1 } }));
  expect(answer).toEqual({ kind: 'integer', value: names.length - 1 });
});

const keys = ['a', 'z'] as const;
const anyChange = fc.record({
  key: fc.constantFrom(...keys),
  first: fc.nat(3),
  count: fc.constantFrom(0, 0, 2, large),
});
const anyStep = fc.record({
  changes: fc.array(anyChange, { minLength: 1, maxLength: 4 }),
  way: fc.constantFrom('plain', 'committed', 'aborted'),
  advancesCheckpoint: fc.boolean(),
});

test('sets that are removed and filled again stay right across votes, checkpoints and a split', async () => {
  const anyLevel = fc.constantFrom(levelFor.bulkRemoval - 1, levelFor.bulkRemoval);
  const property = fc.property(anyLevel, fc.array(anyStep, { minLength: 3, maxLength: 9 }), (level, steps) => {
    const cell = new LoggedState().raise(level);
    const model = new Map<Key, readonly Key[]>(keys.map((key) => [key, []]));
    let isFrozen = false;
    const advance = (): void => {
      if (isFrozen) cell.storage.settle();
      if (isFrozen) cell.state.committed();
      else cell.freeze();
      isFrozen = !isFrozen;
    };
    for (const { changes, way, advancesCheckpoint } of steps) {
      const commands = changes.map(({ key, first, count }): SimpleCommand => {
        const added = namesFrom(first, count);
        if (way !== 'aborted') model.set(key, count === 0 ? [] : [...new Set([...model.get(key)!, ...added])].sort());
        return count === 0 ? { kind: 'delete', keys: [key] } : sadd(key, added);
      });
      if (way === 'plain') for (const command of commands) cell.run(command);
      else cell.prepare(commands)(way === 'committed');
      if (advancesCheckpoint) advance();
      for (const key of keys) expect(membersOf(cell, key)).toEqual(model.get(key));
    }
    cell.split('2', 'm');
    if (isFrozen) advance();
    cell.checkpoint();
    const upper = new LoggedState(cell.storage, { cell: '2', range: { from: 'm', to: undefined }, index: cell.index });
    expect([membersOf(cell, 'a'), membersOf(upper, 'z')]).toEqual([...model.values()]);
    expect(elementRows(cell)).toHaveLength([...model.values()].flat().length);
  });
  await fc.assert(property, { numRuns: 60 });
});
