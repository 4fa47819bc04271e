import { describe, expect, test } from 'vitest';
import { component, event, port } from '../index.ts';
import { check } from './index.ts';

describe('payloads', () => {
  const Things = port('things', { requests: { tell: event<unknown>() }, indications: { told: event<unknown>() } });
  const Echo = component('echo', {
    provides: { things: Things },
    setup: ({ provides: { things } }) => things.on.tell((thing) => things.emit.told(thing)),
  });
  const isLike = (one: unknown, other: unknown): boolean => {
    try {
      check(Echo, {}, ({ provides: { things } }) => {
        things.trigger.tell(() => one);
        things.expect.told(other);
      });
      return true;
    } catch {
      return false;
    }
  };

  test.each([
    ['dates', new Date(1), new Date(1), new Date(2)],
    ['errors', new Error('a'), new Error('a'), new Error('b')],
    ['addresses', new URL('http://a'), new URL('http://a'), new URL('http://b')],
    ['sets in any order', new Set([1, 2]), new Set([2, 1]), new Set([1, 3])],
    [
      'maps in any order',
      new Map([
        [1, 2],
        [3, 4],
      ]),
      new Map([
        [3, 4],
        [1, 2],
      ]),
      new Map([
        [1, 4],
        [3, 2],
      ]),
    ],
    ['empty lists', [], [], {}],
  ])('are compared by what they say: %s', (_what, one, same, other) => {
    expect([isLike(one, same), isLike(one, other)]).toEqual([true, false]);
  });

  test('without visible fields are compared by identity', () => {
    const references: unknown[] = [];
    const holder = component('holder', {
      setup: ({ ref }) =>
        void references.push(
          ref(() => {}),
          ref(() => {}),
        ),
    });
    check(holder, {}, () => {});
    expect([isLike(references[0], references[0]), isLike(references[0], references[1])]).toEqual([true, false]);
  });
});
