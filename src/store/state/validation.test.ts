import { expect, test } from 'vitest';
import { LoggedState } from '../../../test/fixtures/store/loggedState.ts';
import { bytesOfText } from '../../foundation/base/index.ts';
import { elementsMax } from './limits.ts';
import { planMultiCell } from './multiCell/multiCellPlan.ts';
import { validateGrowth, validateNamed } from './validation.ts';

test('a value that another key cannot hold is refused before it is removed, also if that key is in another cell', () => {
  const cell = new LoggedState();
  // A zero byte takes two bytes in the row of an element.
  const long = 'k'.repeat(1025);
  const heavy = '\0'.repeat(1000);
  const push = { kind: 'push', values: [bytesOfText('a')], atEnd: true, whenPresent: false } as const;
  cell.run({ kind: 'collectionEdit', key: 'list', of: 'list', does: push });
  const move = { kind: 'moveElement', key: 'list', to: heavy, fromEnd: false, toEnd: false } as const;
  expect(cell.run(move)).toMatchObject({ kind: 'error', problem: 'tooLarge' });
  const found = { kind: 'value', value: bytesOfText('a'), version: 1, expiresAtMs: undefined } as const;
  const renaming = planMultiCell({ kind: 'rename', key: 'a', to: long, whenAbsent: false }, 0, () => false)!;
  expect(renaming.answer([found, { kind: 'integer', value: 0 }], 1)).toMatchObject({ kind: 'error' });
  const elements = { kind: 'elements', elements: [{ name: '', value: found.value }], next: undefined } as const;
  const versions = { kind: 'versions', versions: [1, 0] } as const;
  const size = { kind: 'integer', value: 0 } as const;
  expect(planMultiCell(move, 0, () => false)!.answer([versions, elements, size], 1)).toMatchObject({ kind: 'error' });
});

test('a collection accepts elements up to the number that can be deleted in one turn, and can be read at any size', () => {
  const add = { kind: 'add', elements: [], whenAbsent: true } as const;
  expect(validateGrowth(elementsMax - 1, add)).toBeUndefined();
  expect(validateGrowth(elementsMax, add)).toMatchObject({ problem: 'tooLarge' });
  expect(validateGrowth(elementsMax, { kind: 'remove', names: ['a'] })).toBeUndefined();
});

test('a combination has a limit, even if one key is named repeatedly, because all members read everything in one turn', () => {
  const cell = new LoggedState();
  const elements = Array.from({ length: 4_096 }, (_, i) => ({ name: `m${i}`, value: new Uint8Array(0) }));
  cell.run({ kind: 'collectionEdit', key: 'k', of: 'set', does: { kind: 'add', elements, whenAbsent: true } });
  const union = { how: 'union', aggregate: 'sum', weights: [] } as const;
  const combined = (times: number) =>
    cell.run({ kind: 'combineScoresInto', ...union, keys: Array<string>(times).fill('k'), to: 'd' });
  expect(combined(3)).toMatchObject({ value: 4_096 });
  expect(combined(4_097)).toMatchObject({ problem: 'tooLarge' });
});

test.each(['set', 'hash', 'sortedSet'] as const)(
  'below feature level 6 the error for a long name in a %s quotes its start',
  (of) => {
    const text = expect.stringContaining('the element "abababababababab"... are');
    expect(validateNamed('k', of, 'ab'.repeat(1_000), 0, 0)).toMatchObject({ text });
  },
);
