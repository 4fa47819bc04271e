import { expect, test } from 'vitest';
import { key, list, optional, record, varint } from '../../foundation/base/index.ts';
import { mutation } from './commandRow.ts';

const fields = { key, others: list(record({ key })), target: optional(key), member: key, count: varint };
const { derived } = mutation(200, fields, { key: 'write', others: 'read', target: 'mention', member: 'data' });
const command = { key: 'm', others: [{ key: 'c' }, { key: 'p' }], target: 'z', member: 'a', count: 1 };

test('locks, routing and prefixes follow from the uses of the fields', () => {
  expect(derived.footprint(command)).toEqual({ reads: ['c', 'p'], ranges: [], writes: ['m'], clears: false });
  expect(derived.range(command)).toEqual({ from: 'c', to: 'p\0' });
  expect(derived.withPrefix(command, 'x:')).toEqual({
    ...command,
    key: 'x:m',
    others: [{ key: 'x:c' }, { key: 'x:p' }],
    target: 'x:z',
  });
});

test('a command without a split needs all its keys in one cell', () => {
  const spansAt = (border: string) => [
    { from: '', to: border },
    { from: border, to: undefined },
  ];
  expect(['d', 'q'].map((border) => derived.isDivisible(command, spansAt(border)))).toEqual([false, true]);
  expect(spansAt('q').map((span) => derived.partIn(command, span))).toEqual([command, undefined]);
});

test('a row compiles only if it declares each field that could hold a key', () => {
  // @ts-expect-error `to` is not declared.
  mutation(200, { key, to: key }, { key: 'write' });
  // @ts-expect-error Neither is a nested key.
  mutation(200, { pairs: list(record({ left: key })) }, {});
  // @ts-expect-error Keys of this shape cannot be listed.
  mutation(200, { pairs: list(record({ left: key })) }, { pairs: 'write' });
  // @ts-expect-error A number is no key.
  mutation(200, { key, count: varint }, { key: 'write', count: 'read' });
});
