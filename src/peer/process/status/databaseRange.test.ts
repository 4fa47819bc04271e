import { expect, test } from 'vitest';
import { prefixOfDatabase as start } from '../../../store/command/index.ts';
import { databaseRangeText } from './databaseRange.ts';

test.each([
  ['a', 'm', undefined],
  [start(3), start(4), 'database 3'],
  [start(15), start(16), 'database 15'],
  ['', start(3), 'lowest .. start of database 3'],
  [`${start(3)}m`, start(4), 'm in database 3 .. start of database 4'],
  [start(16), undefined, 'end of databases .. highest'],
])('the range from %j to %j is shown as %s', (from, to, text) => {
  expect(databaseRangeText(from, to)).toBe(text);
});
