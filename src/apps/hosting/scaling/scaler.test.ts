import { expect, test } from 'vitest';
import { bucketOf, quantile } from './latency.ts';
import { Scaler } from './scaler.ts';
import type { Figures } from './trafficHistory.ts';

const cpuMsPerRequest = 40;
const goalMs = 250;

/** Returns the counters of some seconds. An instance can use one core, and is slow from 80 % on. */
function counted(perSecond: number, seconds: number, instances: number, idleMs = 50): Figures {
  const usage = (perSecond * cpuMsPerRequest) / 1_000 / instances;
  const latencies = new Array<number>(64).fill(0);
  const idleLatencies = new Array<number>(64).fill(0);
  const requests = perSecond * seconds;
  latencies[bucketOf(usage > 0.8 ? 2_000 : idleMs)] = requests;
  idleLatencies[bucketOf(idleMs)] = requests / 2;
  return { requests, failures: 0, cpuMs: Math.min(usage, 1) * instances * 1_000 * seconds, latencies, idleLatencies };
}

/** The number of instances each minute, under a load that changes each minute. */
function follow(loads: readonly number[], idleMs?: number): number[] {
  const scaler = new Scaler(0);
  let running = 2;
  let nowMs = 0;
  return loads.map((load) => {
    for (let i = 0; i < 12; i++, nowMs += 5_000) {
      const recent = counted(load, 30, running, idleMs);
      const last = counted(load, 5, running, idleMs);
      running = scaler.choose({ nowMs, running, count: { min: 2, max: 30 }, goalMs, recent, last }).instances;
    }
    return running;
  });
}

const times = <T>(count: number, one: T): T[] => new Array(count).fill(one);

test('a step of the load is followed within a minute, and given back after some minutes', () => {
  const seen = follow([...times(6, 20), ...times(6, 200), ...times(20, 20)]);
  expect(seen[5]).toBe(2);
  expect(seen[6]).toBeGreaterThanOrEqual(12);
  expect(seen[11]).toBeLessThanOrEqual(20);
  expect(seen[15]).toBeGreaterThanOrEqual(12);
  expect(seen.at(-1)).toBeLessThanOrEqual(4);
});

test('instances are not added if a slow store makes the answers slow', () => {
  expect(follow(times(10, 20), 600)).toEqual(times(10, 2));
});

test('a steady load keeps the number', () => {
  expect(new Set(follow(times(60, 100)).slice(10)).size).toBe(1);
});

test('quantiles lie in their bucket', () => {
  for (const ms of [0.2, 1, 3.7, 80, 900]) {
    const buckets = new Array<number>(64).fill(0);
    buckets[bucketOf(ms)] = 100;
    expect(quantile(buckets, 0.99) / ms).toBeGreaterThan(0.8);
    expect(quantile(buckets, 0.99) / ms).toBeLessThan(1.25);
  }
});
