import { expect, test } from 'vitest';
import { runHostingSeed } from './hostingRun.ts';
import { commandPairs } from './operators/operators.ts';

const timeout = 600_000;

// Each has found a bug. A change of the world gives a seed another run, so it keeps only the commands of its situation.
test.each([
  [500_007, ['restore-database', 'pause']],
  [501_826, ['restore-database', 'restore-store']],
  [504_436, ['restore-database']],
  [504_064, ['restore-store', 'secrets']],
  [61_569_156, ['restore-store', 'secrets']],
  [505_069, ['run-job', 'deploy']],
  [520_053, ['restore-store']],
  [3, ['deploy', 'visit']],
  [12, ['deploy', 'restore-store']],
])('the seed %i keeps the invariants with %j', { timeout }, async (seed, commands) => {
  expect((await runHostingSeed(seed, { commands })).violations).toEqual([]);
});

test.each([
  [898_305_004, 'an operator abandons an undo'],
  [5_143, 'a primary returns after the plan of a restore'],
])('the seed %i, in which %s, keeps the invariants', { timeout }, async (seed) => {
  expect((await runHostingSeed(seed)).violations).toEqual([]);
});

test.each([
  ['a seed', { commands: commandPairs.flat() }],
  ['a seed with a volume', { hasVolume: true }],
])('%s repeats exactly, and another one differs', { timeout }, async (_, given) => {
  const options = { ...given, trace: {} };
  const first = await runHostingSeed(7, options);

  expect(await runHostingSeed(7, options)).toEqual(first);
  expect((await runHostingSeed(8, options)).traceHash).not.toBe(first.traceHash);
});
