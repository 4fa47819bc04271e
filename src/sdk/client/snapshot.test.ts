import { expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import { bytesKey, type Entry, json, Store, textKey } from './index.ts';

function openStore(): Store<string, number> {
  return new Store<string, number>(new StateBridge(), textKey, json<number>());
}

async function snapshot(store: Store<string, number>, prefix: string): Promise<readonly Entry<string, number>[]> {
  const entries: Entry<string, number>[] = [];
  for await (const entry of store.snapshot({ prefix })) {
    if (!entry.ok) throw new Error(entry.error.message);
    entries.push(entry.value);
  }
  return entries;
}

/** Keys with five digits, which sort like the numbers. */
async function fill(store: Store<string, number>, count: number): Promise<void> {
  const keys = Array.from({ length: count }, (_, i) => `k${String(i).padStart(5, '0')}`);
  await Promise.all(keys.map((key) => store.put(key, 1)));
}

test('a snapshot contains the whole range and nothing outside of it', async () => {
  const store = openStore();
  await fill(store, 3);
  await store.put('l', 1);
  expect((await snapshot(store, 'k')).map(({ key, value }) => [key, value])).toEqual([
    ['k00000', 1],
    ['k00001', 1],
    ['k00002', 1],
  ]);
  expect(await snapshot(store, 'm')).toEqual([]);
});

test('a snapshot of several pages is consistent while others move values in it', async () => {
  const store = openStore();
  const count = 10_500;
  await fill(store, count);
  let moves = 0;
  const move = async (): Promise<void> => {
    for (; moves < 5; moves++) {
      await store.transact(async (tx) => {
        tx.put('k00000', (await tx.get('k00000'))! - 1);
        tx.put('k10499', (await tx.get('k10499'))! + 1);
      });
    }
  };
  const [entries] = await Promise.all([snapshot(store, 'k'), move()]);
  expect(entries.length).toBe(count);
  expect(entries.reduce((sum, { value }) => sum + value, 0)).toBe(count);
  expect(moves).toBe(5);
});

test('a snapshot of several pages has each entry once, even if the keys are not valid strings', async () => {
  const store = openStore();
  const raw = store.as(bytesKey, json<number>());
  const count = 10_500;
  const keyOf = (i: number): Uint8Array => new Uint8Array([0x6b, 0x80 + (i >> 8), i & 0xff]);
  await Promise.all(Array.from({ length: count }, (_, i) => raw.put(keyOf(i), i)));
  const entries = await snapshot(store, 'k');
  expect(entries.map(({ value }) => value)).toEqual(Array.from({ length: count }, (_, i) => i));
});

test('a snapshot with more keys than a transaction can check fails at once, and the error names the alternative', async () => {
  const store = openStore();
  const tail = '-'.repeat(1_000);
  await Promise.all(Array.from({ length: 11_600 }, (_, i) => store.put(`k${i}${tail}`, i)));
  const found = await store.snapshot({ prefix: 'k' }).next();
  const message = expect.stringContaining('11 MiB of keys');
  expect(found.value).toMatchObject({ ok: false, error: { kind: 'invalid', problem: 'tooLarge', message } });
});
