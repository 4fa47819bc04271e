import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfText, textOfBytes } from '../../../foundation/base/index.ts';
import { decodeThrown, values } from './values.ts';

const copyOf = (value) => values.decode(textOfBytes(bytesOfText(values.encode(value, 'state'))));

test('any supported value comes back equal', async () => {
  const key = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('$', 'v', '__proto__', 'toJSON', '1', '\ud800'));
  const kinds = { withBigInt: true, withMap: true, withSet: true, withTypedArray: true, withNullPrototype: true };
  const leaves = [
    key,
    fc.double(),
    fc.date({ noInvalidDate: true }),
    fc.constantFrom(undefined, null, /a/gu, Buffer.of(1)),
  ];

  await fc.assert(
    fc.property(fc.anything({ key, values: leaves, ...kinds }), (value) => {
      deepStrictEqual(copyOf(value), value);
      expect(values.encode(copyOf(value), '')).toBe(values.encode(value, ''));
    }),
    { seed: 62, numRuns: 1_000 },
  );
});

test('shared and cyclic references stay shared', () => {
  const member = { at: new Date(0) };
  const state = { members: new Map([['a', member]]), 1: [member.at], host: member };
  member.room = state;

  const copy = copyOf(state);
  expect(copy.host).toBe(copy.members.get('a'));
  expect(copy.host.at).toBe(copy[1][0]);
  expect(copy.host.room).toBe(copy);
});

test('the stored format stays as it is', () => {
  const value = [new Map([[1n, undefined]]), new Date(0), Uint8Array.of(255), { $: -0 }];
  expect(values.encode(value, '')).toBe(
    '[{"$":"Map","v":[[{"$":"bigint","v":"1"},{"$":"undefined"}]]},{"$":"Date","v":"1970-01-01T00:00:00.000Z"},{"$":"Uint8Array","v":"/w=="},{"$":"object","v":[["$",{"$":"number","v":"-0"}]]}]',
  );
});

test.each([
  [{ a: [{ run() {} }] }, 'state.a[0].run: it is a function'],
  [new Map([['k', new (class Cart {})()]]), 'state.k: it is an object of the class Cart'],
  [{ list: new Array(3) }, 'state.list: it is an array with holes'],
  [{ found: 'a'.match(/a/) }, 'named fields'],
  [{ [Symbol.iterator]: 1 }, 'a symbol as key'],
  [JSON.parse('['.repeat(600) + ']'.repeat(600)), 'more than 500 levels'],
])('a value that would change is refused with its path: %#', (value, message) => {
  expect(() => values.encode(value, 'state')).toThrow(message);
});

test('an error keeps its cause', () => {
  const thrown = new AggregateError([new TypeError('one')], 'all', {
    cause: Object.assign(new Error('below'), { code: 7 }),
  });
  expect(decodeThrown(values.encodeThrown(thrown))).toMatchObject({ errors: [{ message: 'one' }], cause: { code: 7 } });
});

test('anything that is thrown reaches the caller as an error', () => {
  const thrown = [
    'text',
    null,
    { kind: 'conflict', message: 'of the store' },
    new DOMException('late', 'TimeoutError'),
  ];

  expect(thrown.map((one) => decodeThrown(values.encodeThrown(one)))).toMatchObject([
    { message: 'text' },
    { message: 'null' },
    { kind: 'conflict', message: 'of the store' },
    { name: 'TimeoutError', message: 'late' },
  ]);
});
