import { expect, test } from 'vitest';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { bytesOfText, levelFor } from '../../../foundation/base/index.ts';
import { elementPrefix } from '../../command/index.ts';
import { hiddenKey, stagingKeyOf } from './stagingKey.ts';

const key = stagingKeyOf('to');
const value = bytesOfText('v');
const push = (list) => ({
  kind: 'collectionEdit',
  key: list,
  of: 'list',
  does: { kind: 'push', values: [value], atEnd: true, whenPresent: false },
});

/** A cell that has staged the rows of a list, which has expired since. */
function staged() {
  const state = new LoggedState().raise(levelFor.stagedCopies);
  state.run(push('from'));
  state.run({ kind: 'setExpiry', key: 'from', expiry: { kind: 'after', afterMs: 100 }, when: 'always' });

  const { item, rows } = state.run({ kind: 'readStored', key: 'from', from: '', isDown: false, rowsMax: 9 });
  state.run({ kind: 'stageRows', key, rows, isFirst: true });
  state.timeMs += 1_000;
  return { state, item };
}

test.each([
  push(key),
  { kind: 'get', key },
  { kind: 'persist', key },
  { kind: 'delete', keys: ['other', key] },
  { kind: 'rename', key, to: 'other', whenAbsent: false },
  { kind: 'rename', key: 'other', to: key, whenAbsent: false },
  { kind: 'putMany', entries: [{ key, value }], whenAllAbsent: false },
])('COL-9: $kind does not reach a staging key', (command) => {
  expect(staged().state.run(command)).toEqual(hiddenKey);
});

test('COL-9: no listing or count has a staging key', () => {
  const { state } = staged();
  state.run(push('other'));

  const { rows } = state.run({
    kind: 'range',
    from: '',
    rowsMax: 9,
    bytesMax: 1_000,
    isDown: false,
    withValues: false,
  });
  expect([rows.map((row) => row.key), state.state.size.keys]).toEqual([['other'], 1]);
});

test('a collection that has expired when its transaction votes leaves no rows', () => {
  const { state, item } = staged();

  state.prepare([{ kind: 'adoptRows', key, to: 'to', item }])(true);
  state.checkpoint();
  expect([...state.storage.rows.entries()].filter(([row]) => row.startsWith(elementPrefix))).toEqual([]);
});
