import { describe, expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import { contains } from '../../foundation/base/index.ts';
import { json, Store } from './index.ts';
import { type Tuple, textKey, tupleKey } from './keyCodec.ts';
import { boundsOf } from './rangeQuery.ts';

/** Generic code for any type of key. Half of the test is that it compiles. */
function beginningWith<K, V>(store: Store<K, V>, prefix: K) {
  return store.range({ prefix, from: prefix });
}

test('generic code can use keys as bounds', async () => {
  const store = new Store(new StateBridge(), textKey, json<number>());
  for (const key of ['a', 'b', 'ba', 'c']) await store.put(key, 1);
  const found = await beginningWith(store, 'b');
  expect(found.ok && found.value.entries.map(({ key }) => key)).toEqual(['b', 'ba']);
});

describe('the range of a query', () => {
  test('is the whole store without conditions', () => {
    expect(boundsOf(textKey, {})).toEqual({ from: '', to: undefined });
  });

  test('meets all conditions', () => {
    expect(boundsOf(textKey, { prefix: 'b', from: 'bc', to: 'x' })).toEqual({ from: 'bc', to: 'c' });
    const none = boundsOf(textKey, { prefix: 'b', from: 'x' });
    expect(none.from).toBe(none.to);
  });

  test('of a next page begins after the last key, in reading order', () => {
    expect(boundsOf(textKey, { prefix: 'b', after: 'bc' })).toEqual({ from: 'bc\0', to: 'c' });
    expect(boundsOf(textKey, { prefix: 'b', after: 'bc', reverse: true })).toEqual({ from: 'b', to: 'bc' });
  });

  test('with a tuple prefix holds the tuples that begin with its parts, and no strings that begin with the same characters', () => {
    const keys = tupleKey<readonly string[]>();
    const { from, to } = boundsOf(keys, { prefix: ['de'] });
    const isWithin = (tuple: readonly string[]): boolean => keys.encode(tuple) >= from && keys.encode(tuple) < to!;
    expect([['de'], ['de', 'Berlin'], ['den'], ['dd', 'z'], ['df']].map(isWithin)).toEqual([
      true,
      true,
      false,
      false,
      false,
    ]);
  });

  test('with a tuple or a subspace holds no tuple whose last part continues with a zero byte', () => {
    const keys = tupleKey<Tuple>();
    const zero = new Uint8Array([1, 0]);
    const apart: [Tuple, Tuple][] = [
      [['a'], ['a\0b']],
      [
        ['x', zero.subarray(0, 1)],
        ['x', zero],
      ],
      [[['a']], [['a', 1]]],
      [[['a']], [['a\0', 1]]],
    ];
    for (const [prefix, other] of apart) {
      const within = [boundsOf(keys, { prefix }), tupleKey(prefix).bounds!];
      const isWithin = (tuple: Tuple) => within.map((range) => contains(range, keys.encode(tuple)));
      expect([prefix, [...prefix, 'z'], [...prefix, ['z']], other].map(isWithin)).toEqual([
        [true, true],
        [true, true],
        [true, true],
        [false, false],
      ]);
    }
  });

  test('can have shorter tuples as bounds', () => {
    const keys = tupleKey<readonly [string, number]>();
    const { from, to } = boundsOf(keys, { prefix: ['de'], from: ['de', 3], to: ['de', 5, 'x'] });
    const isWithin = (number: number): boolean => contains({ from, to }, keys.encode(['de', number]));
    expect([2, 3, 5, 6].map(isWithin)).toEqual([false, true, true, false]);
  });

  test('of all tuples holds no plain strings of other programs', () => {
    const { from, to } = boundsOf(tupleKey(), {});
    expect([from, contains({ from, to }, textKey.encode('hello'))]).toEqual(['', false]);
  });
});
