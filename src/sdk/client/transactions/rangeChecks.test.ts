import { expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import { json, Store, textKey } from '../index.ts';
import { checksOf, contradicts } from './rangeChecks.ts';

const seen = {
  from: 'a',
  to: 'm',
  versions: new Map([
    ['b', 3],
    ['d', 9],
    ['f', 5],
  ]),
};

test('the entries of a range are counted around the sets in it, which are checked separately', () => {
  expect(checksOf(seen, ['z', 'e', 'a'])).toEqual([
    { from: 'a\0', to: 'e', count: 2, newestVersion: 9 },
    { from: 'e\0', to: 'm', count: 1, newestVersion: 5 },
  ]);
  expect(checksOf(seen, [])).toEqual([{ from: 'a', to: 'm', count: 3, newestVersion: 9 }]);
});

test('a key that was read with another version, or was added or removed since, is from another moment', () => {
  const keys: [string, number][] = [
    ['b', 3],
    ['b', 2],
    ['b', 0],
    ['c', 1],
    ['c', 0],
    ['z', 1],
  ];
  expect(keys.map(([key, version]) => contradicts(seen, key, version))).toEqual([
    false,
    true,
    true,
    true,
    false,
    false,
  ]);
});

test('a read that fails before it is awaited does not end the program, and the transaction is retried', async () => {
  const store = new Store<string, number>(new StateBridge(), textKey, json<number>());
  await store.put('job:1', 1);
  let tries = 0;
  const total = await store.transact(async (tx) => {
    const rows = await tx.range({ prefix: 'job:' });
    if (tries++ === 0) await store.put('job:2', 5);
    const other = tx.get('job:2');
    await new Promise((resolve) => setTimeout(resolve, 5));
    return rows.length + (await other)!;
  });
  expect([total, tries]).toEqual([{ ok: true, value: 7 }, 2]);
});
