import { expect, test } from 'vitest';
import { Latency } from './latency.ts';

test('a raised latency is reached at the pace of a slowed player, and is never lowered', () => {
  let nowMs = 1_000;
  const latency = new Latency(() => nowMs, 5_000);
  latency.raise(10_000);
  expect([latency.targetMs, latency.reachedMs]).toEqual([10_000, 5_000]);
  nowMs += 25_000;
  latency.raise(10_000);
  latency.raise(5_000);
  expect([latency.targetMs, latency.reachedMs]).toEqual([10_000, 7_000]);
  nowMs += 100_000;
  expect(latency.reachedMs).toBe(10_000);
});
