import { expect, test } from 'vitest';
import type { Sample } from './sample.ts';
import { SurgeDetector } from './surgeDetector.ts';

function surgesAfter(commands: readonly number[], requests = commands.map(() => 0)) {
  const detector = new SurgeDetector();
  for (const [i, commandsPerSecond] of commands.entries())
    detector.add({
      peer: { commandsPerSecond },
      apps: new Map([['shop', { requestsPerSecond: requests[i] }]]),
    } as Sample);
  return detector.surges;
}

test('a sudden rise is a surge until it has become usual', () => {
  expect(surgesAfter([100, 100, 5_000, 5_000])).toEqual([{ app: '', perSecond: 5_000, usualPerSecond: 100 }]);
  expect(surgesAfter([0, 0], [1, 80])).toEqual([{ app: 'shop', perSecond: 80, usualPerSecond: 1 }]);
  expect(surgesAfter([100, 100, ...Array(10).fill(5_000)])).toEqual([]);
});

test.each([[[5_000]], [[0, 0, 400]], [[2_000, 2_000, 6_000]], [[0, 5_000, 0]]])('%j is no surge', (rates) => {
  expect(surgesAfter(rates)).toEqual([]);
});
