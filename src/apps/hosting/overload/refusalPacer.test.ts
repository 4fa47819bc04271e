import { expect, test } from 'vitest';
import { promptRefusalsMax, refusalDelayMsMax, refusalsPerMsMax } from './limits.ts';
import { RefusalPacer } from './refusalPacer.ts';

const delaysOf = (pacer, count, timeOf) => Array.from({ length: count }, (_, i) => pacer.take(timeOf(i)));

test('refusals up to the rate are sent at once', () => {
  const delays = delaysOf(new RefusalPacer(), 10_000, (i) => i / refusalsPerMsMax);

  expect(Math.max(...delays)).toBe(0);
});

test('a burst is spread evenly', () => {
  const delays = delaysOf(new RefusalPacer(), 3_000, () => 0);
  const within = (fromMs, toMs) => delays.filter((ms) => ms >= fromMs && ms < toMs).length;

  expect(delays[promptRefusalsMax - 1]).toBe(0);
  for (const fromMs of [1, 400, 800]) expect(within(fromMs, fromMs + 100)).toBe(100 * refusalsPerMsMax);
});

test('the delay is bounded, and ends with the burst', () => {
  const pacer = new RefusalPacer();

  expect(delaysOf(pacer, 50_000, () => 0).at(-1)).toBe(refusalDelayMsMax);
  expect(pacer.take(refusalDelayMsMax + 1)).toBe(0);
});
