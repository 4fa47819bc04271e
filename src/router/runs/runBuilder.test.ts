import { expect, test } from 'vitest';
import { pendingOf } from '../pending.ts';
import { RunBuilder } from './runBuilder.ts';

test('TX-23: eventual writes that were acknowledged share no run, and so no timeout, with other calls', () => {
  const routes = { get: () => ({ hint: { isFull: false }, answeredMs: 0 }) };
  const joins = (...acknowledged) => {
    const builder = new RunBuilder(routes, 0);
    return acknowledged.map((isAcknowledged) => {
      const call = { command: { kind: 'delete', keys: ['a'] }, isEventual: true, isAcknowledged };
      return builder.add(pendingOf(call, new Uint8Array(0), false, 4_000), { cell: 'one' });
    });
  };

  expect(joins(true, true, undefined)).toEqual([true, true, false]);
  expect(joins(undefined, undefined, true)).toEqual([true, true, false]);
});
