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

test.each([
  ['a failover whose old primary had more commits', 500_007],
  ['another restore, whose result has no base backup yet', 501_826],
  ['a second closing, beside an archiver that was paused in the first', 504_436],
])('PG-19: a restore prints no wrong undo after %s', { timeout }, async (_, seed) => {
  expect((await runHostingSeed(seed)).violations).toEqual([]);
});

test.each([
  ['of a peer that returns during it', 504_064],
  ['that have ended during a slow read', 61_569_156],
])('OPS-1: the restore of a store waits for the last writes of instances %s', { timeout }, async (_, seed) => {
  expect((await runHostingSeed(seed)).violations).toEqual([]);
});

test('OPS-6: a job ends although many releases have followed its own', { timeout }, async () => {
  expect((await runHostingSeed(505_069)).violations).toEqual([]);
});

test('OPS-13: a late deletion takes no key from a restored store', { timeout }, async () => {
  expect((await runHostingSeed(520_053)).violations).toEqual([]);
});

test('a seed repeats exactly, and another one differs', { timeout }, async () => {
  const options = { trace: {}, commands: commandPairs.flat() };
  const first = await runHostingSeed(7, options);

  expect(await runHostingSeed(7, options)).toEqual(first);
  expect((await runHostingSeed(8, options)).traceHash).not.toBe(first.traceHash);
});
