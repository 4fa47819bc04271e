import { expect, test } from 'vitest';
import {
  edit,
  elementRows,
  membersOf,
  rename,
  sadd,
  zadd,
} from '../../../../test/fixtures/store/collectionCommands.ts';
import { LoggedState } from '../../../../test/fixtures/store/loggedState.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import { valueBytesMax } from '../limits.ts';
import { digestRowOf, nameOfRow } from './namedRows.ts';

const kinds = [
  ['set', sadd],
  ['sortedSet', zadd],
] as const;
const longKey = 'k'.repeat(1_024);

test.each(kinds)('a %s keeps names of any length, and finds those from before feature level 6', (of, add) => {
  const old = [0, 128, 129, 1_700].map((length) => 'x'.repeat(length));
  const long = 'x'.repeat(50_000);
  const cell = new LoggedState();
  cell.run(add('k', old));
  expect(cell.run(add('k', [long]))).toMatchObject({ problem: 'tooLarge' });

  // The last name looks like the row key of the long one.
  const all = [...old, long, nameOfRow(digestRowOf(long))];
  cell.raise(levelFor.largeCollections);
  expect(cell.run(add('k', all))).toMatchObject({ value: 2 });
  cell.run(rename('k', longKey));

  const contents = cell.run({ kind: 'contents', key: longKey });
  if (contents.kind !== 'contents') throw new Error('no contents');
  cell.prepare([{ ...contents, kind: 'replace', key: 'copy' }])(true);
  cell.restart();

  for (const key of [longKey, 'copy']) {
    expect(membersOf(cell, key, of)).toEqual([...all].sort());
    expect(cell.run(edit(key, of, { kind: 'remove', names: all }))).toMatchObject({ value: all.length });
  }

  cell.checkpoint();
  expect(elementRows(cell)).toEqual([]);
});

test('a name that is longer than a value is refused, and so are the others of its command', () => {
  const cell = new LoggedState().raise(levelFor.largeCollections);
  const answer = cell.run(sadd('k', ['short', 'x'.repeat(valueBytesMax + 1)]));
  expect(answer).toMatchObject({ text: `the member or field name is longer than ${valueBytesMax} bytes` });
  expect(membersOf(cell, 'k')).toEqual([]);
});
