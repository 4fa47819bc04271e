import { expect, test } from 'vitest';
import { observed } from '../../../test/fixtures/rigs/observedSystem.ts';
import { toleranceOf, toleranceOfCells, toleranceText } from './faultTolerance.ts';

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
  expect(
    toleranceText(
      toleranceOfCells(cells.map(([replicas, survivesFailuresNow]) => ({ replicas, survivesFailuresNow }))),
    ),
  ).toBe(words);
});

test.each([
  ['1 failure', {}],
  ['1 failure', { cell: { survivesFailuresNow: 2 } }],
  ['0 failures', { database: { state: 'exposed' } }],
  [
    '0 failures',
    {
      database: {
        copies: [
          { peer: 'b', state: 'absent' },
          { peer: 'c', state: 'following' },
        ],
      },
    },
  ],
  ['0 failures', { folder: { copies: [{ peer: 'b', state: 'following', lag: 50_000 }] } }],
  ['0 failures', { folder: { standby: '' } }],
  ['unavailable', { folder: { state: 'unavailable' } }],
  ['unknown', { sources: { apps: undefined } }],
  ['1 failure, but perhaps not that of a', { machine: { forwarded: [{ to: 'c', via: 'a' }] } }],
])('with its databases, folders and links it survives %s (%#)', (text, fault) => {
  expect(toleranceText(toleranceOf(observed(fault)))).toBe(text);
});
