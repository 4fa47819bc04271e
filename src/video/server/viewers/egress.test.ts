import { expect, test } from 'vitest';
import { EgressBudget, EgressMeter } from './egress.ts';

test('responses are refused before pushed pieces, and only sent bytes count', () => {
  let nowMs = 0;
  const meter = new EgressMeter(new EgressBudget(100), () => nowMs);
  const kinds = ['response', 'response', 'response', 'push', 'push', 'push'] as const;
  expect(kinds.map((kind) => meter.take(200, kind))).toEqual([true, true, false, true, true, false]);
  nowMs = 1_000;
  expect([meter.bytes, meter.bytesPerSecond]).toEqual([800, 80]);
  nowMs = 20_000;
  expect([meter.bytesPerSecond, meter.take(5_000, 'response'), meter.take(1, 'push')]).toEqual([0, true, false]);
});
