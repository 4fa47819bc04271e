import { expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import { json, Store, type Transaction, textKey } from '../index.ts';

/** The value that a transaction leaves at a key that held 10, and the result of the transaction. */
async function after(body: (tx: Transaction<string, unknown>) => Promise<unknown>) {
  const store = new Store<string, unknown>(new StateBridge(), textKey, json());
  await store.put('n', 10);
  const result = await store.transact(body);
  const left = await store.get('n');
  return { said: result.ok ? result.value : result.error, left: left.ok ? left.value?.value : left.error };
}

test('the last write of a counter in a transaction wins', async () => {
  const deleted = await after(async (tx) => {
    tx.increment('n', 5);
    tx.delete('n');
  });
  const put = await after(async (tx) => {
    tx.increment('n');
    tx.put('n', 0);
  });
  const begunAnew = await after(async (tx) => {
    tx.increment('n', 5);
    tx.put('n', 1);
    tx.increment('n', 2);
    tx.increment('n', 3);
  });
  expect([deleted.left, put.left, begunAnew.left]).toEqual([undefined, 0, 6]);
});

test('a transaction sees its own increments', async () => {
  const seen = await after(async (tx) => {
    tx.increment('n', 5);
    const first = await tx.get('n');
    tx.increment('n', -1);
    tx.increment('new');
    const rest = [await tx.get('n'), await tx.get('new')];
    tx.put('n', Number(rest[0]) * 2);
    return [first, ...rest, await tx.get('n')];
  });
  expect(seen).toEqual({ said: [15, 14, 1, 28], left: 28 });
});

test('reading a counter after an invalid increment fails, and nothing is written', async () => {
  const text = await after(async (tx) => {
    tx.put('n', 'no number');
    tx.increment('n');
    return tx.get('n');
  });
  const large = await after(async (tx) => {
    tx.increment('n', 2n ** 63n - 1n);
    return tx.get('n');
  });
  expect(text).toMatchObject({ said: { kind: 'invalid', problem: 'notAnInteger' }, left: 10 });
  expect(large).toMatchObject({ said: { kind: 'invalid', problem: 'overflow' }, left: 10 });
});
