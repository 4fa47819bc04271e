import { expect, test } from 'vitest';
import { TestClock } from '../../../../test/fixtures/testClock.ts';
import { leaseDriftMs, leaseMs } from '../limits.ts';
import { noBallot } from './ballot.ts';
import { LeaseGranter, LeaseHolder, momentOf } from './lease.ts';

test('a lease counts from before its request and ends before the grant does', () => {
  const clock = new TestClock();
  const holder = new LeaseHolder(clock, 2);
  const sentAt = momentOf(clock);
  clock.pass(100);
  const granter = new LeaseGranter(clock, noBallot);
  granter.grant('a');
  holder.granted('b', sentAt);
  clock.pass(leaseMs - leaseDriftMs - 101);
  expect(holder.isValid()).toBe(true);
  clock.pass(1);
  expect(holder.isValid()).toBe(false);
  expect(granter.blocks('c')).toBe(true);
});

test('time in which the monotonic clock stood still ends a lease', () => {
  const clock = new TestClock();
  const holder = new LeaseHolder(clock, 2);
  holder.granted('b', momentOf(clock));
  expect(holder.isValid()).toBe(true);
  clock.wall += leaseMs;
  expect(holder.isValid()).toBe(false);
});

test('a lease needs grants from a majority', () => {
  const clock = new TestClock();
  const holder = new LeaseHolder(clock, 3);
  holder.granted('b', momentOf(clock));
  expect(holder.isValid()).toBe(false);
  holder.granted('c', momentOf(clock));
  expect(holder.isValid()).toBe(true);
  holder.giveUp();
  expect(holder.isValid()).toBe(false);
});

test('after a restart the last promise counts as a lease of its holder, and blocks all others', () => {
  const clock = new TestClock();
  const granter = new LeaseGranter(clock, { n: 3, member: 'a' });
  expect(granter.blocks('a')).toBe(false);
  expect(granter.blocks('b')).toBe(true);
  clock.pass(leaseMs);
  expect(granter.blocks('b')).toBe(false);
  expect(new LeaseGranter(clock, noBallot).blocks('b')).toBe(false);
});
