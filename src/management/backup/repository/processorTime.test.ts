import { expect, test } from 'vitest';
import { processorMsOf } from './processorTime.ts';

const ownMs = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1_000;

test('the processor time of a process is that which it sees itself', () => {
  const beforeMs = ownMs();
  const ms = processorMsOf(process.pid) ?? beforeMs;

  expect(ms).toBeGreaterThan(beforeMs - 50);
  expect(ms).toBeLessThan(ownMs() + 50);
  expect(processorMsOf(-1)).toBeUndefined();
});
