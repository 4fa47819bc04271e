import { expect, test } from 'vitest';
import { blockedMsMax, busySignalMs, busyTurnMsMax } from '../limits.ts';
import { TurnWatch } from './turnWatch.ts';

const wholeTurnMs = busyTurnMsMax - busySignalMs;

test.each([
  { thread: 'is idle', counter: (ms) => 2 + ms - (ms % 100), isRunnable: false, ticks: () => 1, busyMs: 0 },
  { thread: 'computes between turns', counter: () => 2, isRunnable: true, ticks: () => 1, busyMs: 4_900 },
  { thread: 'has short turns', counter: (ms) => ms + 1, isRunnable: true, ticks: (ms) => ms, busyMs: 0 },
  { thread: 'reads from its disk', counter: () => 1, isRunnable: false, ticks: (ms) => ms, busyMs: wholeTurnMs },
  { thread: 'waits for a core', counter: () => -1, isRunnable: true, ticks: () => 1, busyMs: wholeTurnMs },
  { thread: 'hangs', counter: () => 1, isRunnable: false, ticks: () => 1, busyMs: blockedMsMax },
])('a thread that $thread is busy for $busyMs ms (BUSY-1)', ({ counter, isRunnable, ticks, busyMs }) => {
  let nowMs = 0;
  let signals = 0;
  const watch = new TurnWatch(() => ({ isRunnable, ticks: ticks(nowMs) }));

  for (; nowMs < 2 * busyTurnMsMax; nowMs += busySignalMs) if (watch.isBusy(counter(nowMs), nowMs)) signals++;

  expect(signals * busySignalMs).toBe(busyMs);
});
