import { expect, test } from 'vitest';
import { newOutputIn } from './commitDeployments.ts';

test.each([
  ['a\nb', '', 'a\nb'],
  ['a\nbc\n', 'a\nb', 'c\n'],
  ['b\nc\nd\n', 'a\nb\nc\n', 'd\n'],
  ['x\n', 'a\nb\n', 'x\n'],
])('the log %j adds to %j the text %j', (log, shown, news) => {
  expect(newOutputIn(log, shown)).toBe(news);
});
