import { expect, test } from 'vitest';
import { firstCommandsOf, runHostingSeed } from './hostingRun.ts';
import { commandPairs, nameOfPair } from './operators/operators.ts';

const timeout = 900_000;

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

test('PG-19: a restore has an undo after a failover whose old primary had more commits', { timeout }, async () => {
  expect((await runHostingSeed(500_007)).violations).toEqual([]);
});

test('a seed repeats exactly, and another one differs', { timeout }, async () => {
  const options = { trace: {}, commands: commandPairs.flat() };
  const first = await runHostingSeed(7, options);

  expect(await runHostingSeed(7, options)).toEqual(first);
  expect((await runHostingSeed(8, options)).traceHash).not.toBe(first.traceHash);
});
