import { expect, test } from 'vitest';
import { CallOrders } from './callOrders.ts';

test('a write follows the previous write while that is open', () => {
  const orders = new CallOrders();
  expect(orders.begin(7, 1, false)).toBe(0);
  expect(orders.begin(7, 2, false)).toBe(1);
  expect(orders.begin(7, 3, false)).toBe(2);
  orders.end(7, 1, false);
  orders.end(7, 2, false);
  orders.end(7, 3, false);
  expect(orders.begin(7, 4, false)).toBe(0);
});

test('orders are independent, and calls without an order follow nothing', () => {
  const orders = new CallOrders();
  orders.begin(7, 1, false);
  expect(orders.begin(8, 2, false)).toBe(0);
  expect(orders.begin(0, 3, false)).toBe(0);
  expect(orders.begin(0, 4, false)).toBe(0);
});

test('reads that are answered in order are accepted at once', () => {
  const orders = new CallOrders();
  for (const sequence of [1, 2, 3]) orders.begin(7, sequence, true);
  for (const sequence of [1, 2, 3]) {
    expect(orders.overtakes(7, sequence)).toBe(false);
    expect(orders.end(7, sequence, true)).toEqual([]);
  }
});

test('if a read overtook another, all reads after that one are repeated with new numbers once it is answered', () => {
  const orders = new CallOrders();
  for (const sequence of [1, 2, 3]) orders.begin(7, sequence, true);
  expect(orders.overtakes(7, 2)).toBe(true);
  expect(orders.end(7, 1, true)).toEqual([2, 3]);
  orders.renumber(7, 2, 4);
  orders.renumber(7, 3, 5);
  expect(orders.overtakes(7, 4)).toBe(false);
  expect(orders.end(7, 4, true)).toEqual([]);
  expect(orders.end(7, 5, true)).toEqual([]);
});

test('a read that overtook another and was given up is not repeated', () => {
  const orders = new CallOrders();
  for (const sequence of [1, 2]) orders.begin(7, sequence, true);
  expect(orders.overtakes(7, 2)).toBe(true);
  expect(orders.end(7, 2, true)).toEqual([]);
  expect(orders.end(7, 1, true)).toEqual([]);
});

test('an answer from an older state than the previous answer is requested again', () => {
  const orders = new CallOrders();
  for (const sequence of [1, 2]) orders.begin(7, sequence, true);
  expect(orders.isOlder(7, 6)).toBe(false);
  orders.end(7, 1, true);
  expect(orders.isOlder(7, 5)).toBe(true);
  expect(orders.isOlder(7, 6)).toBe(false);
  expect(orders.isOlder(8, 1)).toBe(false);
});

test('the open writes of an order are known, whichever of them has ended', () => {
  const orders = new CallOrders();
  for (const sequence of [1, 2, 3]) orders.begin(7, sequence, false);
  orders.begin(8, 4, false);
  orders.end(7, 2, false);
  expect(orders.writesOf(7)).toEqual([1, 3]);
  orders.end(7, 3, false);
  // The last one was given up, and the first may still be executed: a new write must not overtake it.
  expect(orders.begin(7, 5, false)).toBe(1);
  expect(orders.before(7, 5)).toBe(1);
  expect(orders.before(7, 1)).toBe(0);
  expect(orders.writesOf(7)).toEqual([1, 5]);
  expect(orders.writesOf(0)).toEqual([]);
});
