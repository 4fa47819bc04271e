import { expect, test } from 'vitest';
import { connectionOrderViolations } from './connectionOrder.ts';

/** One text for each connection: `a+1` increments to 1, and `a=1` reads 1. All commands overlap in time. */
function violations(...connections: string[]) {
  const commands = connections.flatMap((text, connection) =>
    text.split(' ').map(([key, act, count]) => {
      return {
        connection,
        uses: [{ key, isIncrement: act === '+', count: Number(count) }],
        invokedMs: 0,
        returnedMs: 1,
      };
    }),
  );
  return connectionOrderViolations(commands);
}

test.each([
  ['a+1 b+1', 'b=1 a=1'],
  ['a+1 b+1', 'b=0 a=0'],
  ['a+1 b=0', 'b+1 a=1'],
  ['a+1 a+4', 'a=2 a=3'],
])('%s beside %s has an order', (...connections) => {
  expect(violations(...connections)).toEqual([]);
});

test.each([
  ['a+1 b+1', 'b=1 a=0'],
  ['a+1 b=0', 'b+1 a=0'],
  ['a=1 b+1', 'b=1 a+1'],
  ['a+2 b+1', 'b+2 a+1'],
  ['a+1', 'a+1'],
])('%s beside %s has none', (...connections) => {
  expect(violations(...connections)).toHaveLength(1);
});
