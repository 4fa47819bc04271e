import { afterAll, beforeAll, expect, test } from 'vitest';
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
import { RawConnection } from './differential/rawConnection.ts';

let comparison: Comparison;

beforeAll(async () => {
  comparison = await Comparison.start();
});

afterAll(() => comparison?.stop());

async function compare(name: string, seed: number): Promise<void> {
  await comparison.beginWith(referenceOf(name));
  await comparison.run(families[name]!, seed, 150);
}

test.each(Object.keys(families))('random requests about %s get the bytes that Redis sends', (name) => compare(name, 2));

test('WAIT counts the other member of a majority', async () => {
  const connection = await RawConnection.open(comparison.ports[1]!, 2);
  const replies = await connection.pipeline(['WAIT 2 0', 'WAITAOF 1 2 0']);
  connection.close();
  expect(replies).toEqual([':1\r\n', ['*2\r\n', ':1\r\n', ':1\r\n']]);
});

test('pipelines on small, long and large collections get the replies and leave the data of Redis, while cells split', async () => {
  const large = largeShape(5_000);
  await comparison.beginWith('current');
  await comparison.send(filling(large));
  await comparison.whileSplitting(['m', 'b', 'as'], 1_000, [
    comparison.run(collections(smallShape(':1')), 1, 600),
    comparison.run(collections(smallShape(':2')), 2, 600),
    comparison.run(collections(longKeyShape(':1')), 5, 300),
    comparison.run(collections(longShape), 3, 150),
    comparison.run(collections(large), 4, 400),
  ]);
  await comparison.expectEqualData();
});

test('a cell begins between the keys', async () => {
  expect(await comparison.changeBorder('split', 'm')).toBe(true);
});

test.each(Object.keys(families))('requests about %s in several cells get the bytes of protocol 3', (name) =>
  compare(name, 3),
);
