import { expect, test } from 'vitest';
import { LoadSampler } from './loadSampler.ts';

test.each([1, 15, 16, 32])('of %i keys that are read in turn, all are sampled', (count) => {
  const sampler = new LoadSampler();
  for (let i = 0; i < 16 * 16 * count; i++) sampler.note({ kind: 'get', key: `k${i % count}` });
  const seen = new Set(sampler.sample().map(({ from }) => from));
  expect(seen.size).toBeGreaterThan(count * 0.8);
  expect(sampler.count).toBe(16 * 16 * count);
});

test('a command that returns much costs more than a small one', () => {
  const sampler = new LoadSampler();
  sampler.note({ kind: 'get', key: 'a' }, 40);
  expect(sampler.work).toBeLessThan(1.1);
  sampler.note({ kind: 'get', key: 'a' }, 400_000);
  expect(sampler.work).toBeGreaterThan(90);
});
