import { beforeEach, expect, test } from 'vitest';
import { BusyTracker } from './busyTracker.ts';

let nowMs: number;
let tracker: BusyTracker;

beforeEach(() => {
  nowMs = 0;
  tracker = new BusyTracker({ wallMs: () => nowMs, monotonicMs: () => nowMs });
});

test('the patient clock counts idle time and short turns, and little of a long turn', () => {
  nowMs += 1_000;
  tracker.runTurn(() => void (nowMs += 40));
  expect(tracker.patientClock.monotonicMs()).toBe(1_040);

  tracker.runTurn(() => void (nowMs += 10_050));
  expect(tracker.patientClock.monotonicMs()).toBe(1_110);
});

test('a peer is busy only while its signals arrive, and is behind for a while after many', () => {
  const state = (): boolean[] => [tracker.isBusy('a:1'), tracker.isBehind('a:1')];
  tracker.onSignal('a:1', 1);
  expect(state()).toEqual([true, false]);

  for (; nowMs < 10_000; nowMs += 50) tracker.onSignal('a:1', 1);
  expect(tracker.patientClock.monotonicMs()).toBeCloseTo(20);
  expect(tracker.isBusy('b:1')).toBe(false);

  nowMs += 500;
  expect(state()).toEqual([false, true]);

  nowMs += 3_000;
  expect(state()).toEqual([false, false]);
  expect(tracker.patientClock.monotonicMs()).toBeGreaterThan(3_100);
});

test('a series of turns at another peer does not stop the patient clock', () => {
  for (let turn = 0; nowMs < 10_000; nowMs += 200) tracker.onSignal('a:1', turn++);
  expect(tracker.patientClock.monotonicMs()).toBeGreaterThan(2_400);
});
