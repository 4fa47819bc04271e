import { expect, test } from 'vitest';
import { PathWatch } from './pathWatch.ts';

const failing = [500, 500, 500];

test.each([
  ['a path that broke', [200], failing, 0, true],
  ['a path that failed before', [200, 500], failing, 0, false],
  ['a new path', [404], failing, 0, false],
  ['a short outage', [200], [...failing, 500, 200], 0, false],
  ['a backend that starts slowly', [200], [502, 502, 502, 502], 0, false],
  ['rare failures', [200], [500, 200, 200, 500, 200, 200, 500], 0, false],
  ['failures after five minutes', [200], failing, 300_000, false],
])('%s', (_, before, after, startMs, isFound) => {
  const watch = new PathWatch('shop');
  watch.follow(1, 0);
  for (const status of before) watch.count('GET', '/v2/items/7?a', status, 0);

  watch.follow(undefined, 0);
  watch.count('GET', '/v2/items/7', 502, 0);

  watch.follow(2, 0);
  for (const [i, status] of after.entries()) watch.count('GET', `/v2/items/a${i}`, status, startMs + 5_000 * i);

  expect(watch.regressionAt(400_000)).toEqual(
    isFound ? { app: 'shop', release: 2, previous: 1, path: 'GET /v2/items/*' } : undefined,
  );
});

test.each([
  ['/items/1', true],
  ['/items/99', false],
  ['/items/1?odd', false],
])('failures of %s alone count: %s', (url, isFound) => {
  const watch = new PathWatch('shop');
  watch.follow(1, 0);
  watch.count('GET', '/items/1', 200, 0);

  watch.follow(2, 0);
  for (const atMs of [0, 6_000, 12_000]) watch.count('GET', url, 500, atMs);

  expect(watch.regressionAt(12_000) !== undefined).toBe(isFound);
});
