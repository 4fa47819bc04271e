import { expect, test } from 'vitest';
import { endedTransactionsIn, hasChanged } from './transactions.ts';

test.each([
  ['nothing has ended', '10:10:', '10:10:', [], false],
  ['only marks have ended', '10:10:', '12:12:', [10, 11], false],
  ['a transaction has ended between two marks', '10:10:', '13:13:', [8, 10, 12], true],
  ['a long transaction still runs', '7:10:7', '7:12:7,10', [11], false],
  ['a long transaction has ended', '7:10:7', '10:10:', [], true],
  ['the numbers have gone back', '10:10:', '9:9:', [], true],
])('%s', (_, before, after, marks, isChanged) => {
  expect(hasChanged(endedTransactionsIn(before), endedTransactionsIn(after), marks)).toBe(isChanged);
});
