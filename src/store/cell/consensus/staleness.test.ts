import { expect, test } from 'vitest';
import { TestClock } from '../../../../test/fixtures/testClock.ts';
import { momentOf } from './lease.ts';
import { StalenessBound } from './staleness.ts';

test('the age of applied entries counts from the ping that the leader answered, plus a tenth for slow clocks', () => {
  const clock = new TestClock();
  const stalenessBound = new StalenessBound(clock);
  expect(stalenessBound.isWithin(60_000, 7)).toBe(false);
  const sentAt = momentOf(clock);
  clock.pass(100);
  stalenessBound.confirmed(sentAt, 7);
  expect(stalenessBound.isWithin(109, 7)).toBe(false);
  expect(stalenessBound.isWithin(111, 7)).toBe(true);
  clock.pass(900);
  expect(stalenessBound.isWithin(1_099, 7)).toBe(false);
  expect(stalenessBound.isWithin(1_101, 7)).toBe(true);
});

test('entries that are not applied yet do not count', () => {
  const clock = new TestClock();
  const stalenessBound = new StalenessBound(clock);
  stalenessBound.confirmed(momentOf(clock), 5);
  clock.pass(100);
  stalenessBound.confirmed(momentOf(clock), 9);
  expect(stalenessBound.isWithin(50, 8)).toBe(false);
  expect(stalenessBound.isWithin(200, 8)).toBe(true);
  expect(stalenessBound.isWithin(50, 9)).toBe(true);
});

test('an older state that was fetched again does not count until it has caught up', () => {
  const clock = new TestClock();
  const stalenessBound = new StalenessBound(clock);
  stalenessBound.confirmed(momentOf(clock), 9);
  expect(stalenessBound.isWithin(50, 9)).toBe(true);
  expect(stalenessBound.isWithin(50, 4)).toBe(false);
});

test('time in which one of the clocks stood still counts', () => {
  const clock = new TestClock();
  const stalenessBound = new StalenessBound(clock);
  stalenessBound.confirmed(momentOf(clock), 1);
  clock.wall += 2_000;
  expect(stalenessBound.isWithin(1_000, 1)).toBe(false);
  clock.wall -= 5_000;
  clock.monotonic += 2_000;
  expect(stalenessBound.isWithin(1_000, 1)).toBe(false);
});
