import { expect, test } from 'vitest';
import { firstCommandsOf, runHostingSeed } from '../../dist/simulator/hosting/hostingRun.js';
import { commandPairs, nameOfPair } from '../../dist/simulator/hosting/operators/operators.js';

const timeout = 1_500_000;

test('the seeds keep the invariants, and overlap each pair of commands', { timeout }, async () => {
  const overlaps = new Set();
  const violations = [];

  for (let seed = 1; seed <= commandPairs.length; seed++) {
    if (overlaps.has(nameOfPair(firstCommandsOf(seed)))) continue;

    const report = await runHostingSeed(seed);
    for (const pair of report.overlaps) overlaps.add(pair);
    for (const text of report.violations) violations.push(`seed ${seed}: ${text}`);
  }

  expect(violations).toEqual([]);
  expect([...overlaps].sort()).toEqual(commandPairs.map(nameOfPair).sort());
});
