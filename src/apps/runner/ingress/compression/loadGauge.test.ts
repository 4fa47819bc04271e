import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { loadWindowMs } from './limits.ts';
import { LoadGauge } from './loadGauge.ts';

test('a process is busy after a window of work, and no more after an idle one', async () => {
  const gauge = new LoadGauge();
  const endMs = performance.now() + loadWindowMs;

  while (performance.now() < endMs);
  expect(gauge.isBusy()).toBe(true);

  await pause(loadWindowMs + 50);
  expect(gauge.isBusy()).toBe(false);
});
