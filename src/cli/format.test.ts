import { expect, test } from 'vitest';
import { faultToleranceText, printableJson } from './format.ts';

test.each([
  ['unknown', []],
  ['1 failure', [[3, 1]]],
  [
    '0 failures',
    [
      [3, 1],
      [3, 0],
    ],
  ],
  [
    'unavailable',
    [
      [3, 1],
      [3, -1],
    ],
  ],
  ['0 failures', [[1, 0]]],
  [
    '2 failures (keys with a single copy: 0 failures)',
    [
      [5, 2],
      [1, 0],
    ],
  ],
  [
    '1 failure (keys with a single copy: unavailable)',
    [
      [3, 1],
      [1, -1],
    ],
  ],
] as const)('the system survives %s', (words, cells) => {
  expect(faultToleranceText(cells.map(([replicas, survivesFailuresNow]) => ({ replicas, survivesFailuresNow })))).toBe(
    words,
  );
});

test('printable JSON has no character that controls a terminal, and keeps its value', () => {
  const value = ['ä\x1b\x9b2J\u202e\u{e0001}'];
  expect(printableJson(value)).toBe('["ä\\u001b\\u009b2J\\u202e\\udb40\\udc01"]');
  expect(JSON.parse(printableJson(value))).toEqual(value);
});
