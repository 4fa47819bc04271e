import { expect, test } from 'vitest';
import { bucketOf, latencyBuckets } from '../../../apps/hosting/index.ts';
import { sampleBetween } from './sample.ts';
import type { Totals } from './totals.ts';

const histogram = (ms: number, count: number): number[] =>
  Array.from({ length: latencyBuckets }, (_, i) => (i === bucketOf(ms) ? count : 0));
const traffic = (release: number, requests: number) => ({
  app: 'shop',
  service: 'web',
  release,
  requests,
  failures: 0,
  cpuMs: requests,
  latencies: histogram(20, requests),
  idleLatencies: [],
});
const start: Totals = {
  atMs: 0,
  busyMs: 0,
  cpuMs: 0,
  cores: 1,
  diskBytes: 100,
  diskUsedBytes: 25,
  syncMs: 0,
  commands: 0,
  errors: 0,
  clients: 1,
  clientBytes: 0,
  memoryBytes: 1,
  latencies: histogram(900, 50),
  latencySumMs: 0,
  traffic: [],
  appMemory: [],
};

test('rates and percentiles are those of the interval alone', () => {
  const latencies = histogram(2, 100).map((count, i) => count + start.latencies[i]!);
  const { peer } = sampleBetween(start, {
    ...start,
    atMs: 10_000,
    busyMs: 9_000,
    cpuMs: 500,
    commands: 100,
    latencies,
  });
  expect(peer).toMatchObject({ cpu: 0.05, commandsPerSecond: 10, diskUsed: 0.25, syncMs: Number.NaN });
  expect(peer.latencyP99Ms).toBeCloseTo(2, 1);
  expect(sampleBetween(start, { ...start, atMs: 10_000 }).peer.latencyP99Ms).toBeNaN();
});

test('an application adds up its releases and instances, also after its counters began again', () => {
  const appMemory = [30, 12].map((bytes) => ({ app: 'shop', bytes }));
  const before = { ...start, traffic: [traffic(1, 1_000), traffic(2, 500)] };
  const now = { ...start, atMs: 10_000, traffic: [traffic(1, 1_100), traffic(2, 20)], appMemory };
  expect(sampleBetween(before, now).apps.get('shop')).toMatchObject({
    requestsPerSecond: 12,
    cpu: 0.012,
    memoryBytes: 42,
  });
});
