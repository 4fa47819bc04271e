import { expect, test } from 'vitest';
import { blockedMsMax, busySignalMs, busyTurnMsMax } from '../limits.ts';
import { TurnWatch } from './turnWatch.ts';

test.each([
  { thread: 'is idle', counter: (ms) => 2 + ms - (ms % 100), isRunnable: false, cpuMs: () => 1, busyMs: 0 },
  { thread: 'computes between turns', counter: () => 2, isRunnable: true, cpuMs: (ms) => ms, busyMs: 5_000 },
  { thread: 'has short turns', counter: (ms) => ms + 1, isRunnable: true, cpuMs: (ms) => ms, busyMs: 0 },
  { thread: 'reads from its disk', counter: () => 1, isRunnable: false, cpuMs: (ms) => ms, busyMs: busyTurnMsMax },
  { thread: 'waits for a core', counter: () => -1, isRunnable: true, cpuMs: () => 1, busyMs: 5 * busyTurnMsMax },
  { thread: 'hangs', counter: () => 1, isRunnable: false, cpuMs: () => 1, busyMs: blockedMsMax },
])('a thread that $thread is busy for $busyMs ms (BUSY-1)', ({ counter, isRunnable, cpuMs, busyMs }) => {
  let nowMs = 0;
  let signals = 0;
  const watch = new TurnWatch(() => ({ isRunnable, cpuMs: cpuMs(nowMs) }));

  for (; nowMs < 6 * busyTurnMsMax; nowMs += busySignalMs) if (watch.isBusy(counter(nowMs), nowMs)) signals++;

  expect(signals * busySignalMs).toBe(busyMs);
});
