import { afterAll, beforeAll, expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import {
  collections,
  filling,
  largeShape,
  longKeyShape,
  longShape,
  smallShape,
} from './differential/collectionRequests.ts';
import { Comparison } from './differential/comparison.ts';
import { families, referenceOf } from './differential/procedureRequests.ts';

const firstSeed = Number(process.env['SELFMAN_SEED'] ?? 0);
const rounds = sized({ small: 1, large: 10 });
const smallRuns = 25;
const borders = ['m', 'b', 'as'];
const timeoutMs = 1_200_000;

let comparison: Comparison;

beforeAll(async () => {
  comparison = await Comparison.start();
});

afterAll(() => comparison?.stop());

test(
  'collections of 200,000 elements behave as in Redis, while cells split',
  async () => {
    const shape = largeShape(200_000);
    await comparison.send(['FLUSHALL', ...filling(shape)]);
    await comparison.whileSplitting(borders, 5_000, [comparison.run(collections(shape), firstSeed, 10_000)]);
    await comparison.expectEqualData();
  },
  timeoutMs,
);

// The first splits come while the engines remove the large collections.
test(
  'elements of up to 1 MB behave as in Redis, while cells split',
  async () => {
    await comparison.send(['FLUSHALL']);
    await comparison.whileSplitting(borders, 3_000, [comparison.run(collections(longShape), firstSeed + 1, 3_000)]);
    await comparison.expectEqualData();
  },
  timeoutMs,
);

test(
  'keys of 20 KB behave as in Redis, while cells split',
  async () => {
    await comparison.send(['FLUSHALL']);
    const runs = [2, 3, 4].map((i) => comparison.run(collections(longKeyShape(`:${i}`)), firstSeed + i, 4_000));
    await comparison.whileSplitting(borders, 3_000, runs);
    await comparison.expectEqualData();
  },
  timeoutMs,
);

test('replies of 40 MB are those of Redis, through each peer', async () => {
  const pushes = Array.from({ length: 40 }, (_, i) => `RPUSH list ${i}${'x'.repeat(1_000_000)}`);
  const reads = ['LRANGE list 0 -1', "EVAL return(redis.call('lrange',KEYS[1],0,-1)) 1 list"];
  await comparison.send([...pushes, ...reads, ...reads, ...reads, 'LPOP list 40']);
});

test.each([...Array(rounds).keys()])(
  'many connections get the replies of Redis, while cells split: round %i',
  async (round) => {
    const seed = firstSeed + 100 * (round + 1);
    const names = Object.keys(families);
    const name = names[round % names.length]!;
    await comparison.beginWith(referenceOf(name));
    await comparison.run(families[name]!, seed + round, 1_000);

    // Only Redis stores the last count in a HyperLogLog, so those values differ.
    await comparison.beginWith('current');
    const runs = Array.from({ length: smallRuns }, (_, i) =>
      comparison.run(collections(smallShape(`:${i}`)), seed + i, 3_400),
    );
    await comparison.whileSplitting(borders, 3_000, runs);
    await comparison.expectEqualData();
  },
  timeoutMs,
);

test('these were 100,000 commands for each round, which is a million at the large size', () => {
  expect(comparison.commandCount).toBeGreaterThanOrEqual(rounds * 100_000);
});
