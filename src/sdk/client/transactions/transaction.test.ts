import { expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import { TimedBridge } from '../../../../test/fixtures/store/timedBridge.ts';
import { bytes, json, Store, type Transaction, textKey } from '../index.ts';

type Numbers = Store<string, number>;

test.each<[string, (tx: Transaction<string, number>) => Promise<unknown>, (store: Numbers, n: number) => unknown]>([
  ['a value', (tx) => tx.get('a'), (store, n) => store.put('a', n)],
  ['a value that comes', (tx) => tx.get('b'), (store, n) => store.put('b', n)],
  ['a set', (tx) => tx.members('set'), (store, n) => store.add('set', n)],
  ['a range', (tx) => tx.range({ prefix: 'a' }), (store, n) => store.put('a', n)],
])(
  'two concurrent reads of %s, with a write by others between them, are consistent in the end',
  async (_, read, write) => {
    const bridge = new TimedBridge();
    const store: Numbers = new Store(bridge, textKey, json<number>());
    await store.put('a', 1);
    await store.add('set', 1);
    let runs = 0;
    const seen = await store.transact(async (tx) => {
      const first = read(tx);
      await bridge.sleep(0);
      if (++runs === 1) void write(store, 2);
      const [one, other] = await Promise.all([first, read(tx)]);
      tx.put('done', runs);
      return { one, other };
    });
    if (!seen.ok) throw new Error(seen.error.message);
    expect(seen.value.one).toEqual(seen.value.other);
    expect(runs).toBe(2);
  },
);

test('changing a returned value does not affect the next put', async () => {
  const store = new Store<string, number[]>(new StateBridge(), textKey, json<number[]>());
  await store.put('list', [1]);
  const read = await store.transact(async (tx) => {
    const [entry] = await tx.range({ prefix: 'list' });
    entry!.value.push(2);
    const rejected = (await tx.get('list'))!;
    rejected.push(3);
    const list = (await tx.get('list'))!;
    tx.put('copy', list);
    return list;
  });
  expect(read).toEqual({ ok: true, value: [1] });
  expect(await store.get('copy')).toMatchObject({ value: { value: [1] } });
});

test.each([false, true])(
  'a range is read to its end or its limit, over any number of pages (reverse: %s)',
  async (reverse) => {
    const store = new Store<string, number>(new StateBridge(), textKey, json<number>());
    const numbers = Array.from({ length: 2_100 }, (_, i) => i);
    await Promise.all(numbers.map((i) => store.put(String(i).padStart(4, '0'), i)));
    const read = async (limit?: number) => {
      const found = await store.transact((tx) => tx.range(limit === undefined ? { reverse } : { reverse, limit }));
      return found.ok && found.value.map(({ value }) => value);
    };
    const inOrder = reverse ? numbers.reverse() : numbers;
    expect([await read(), await read(1_500)]).toEqual([inOrder, inOrder.slice(0, 1_500)]);
  },
);

test('a range with too many bytes of values is refused without a limit, and works with one or as a snapshot', async () => {
  const store = new Store(new StateBridge(), textKey, bytes);
  const large = new Uint8Array(8 * 2 ** 20);
  for (const key of 'abcdefghi') await store.put(key, large);
  const whole = await store.transact((tx) => tx.range({}));
  expect(whole).toMatchObject({ ok: false, error: { problem: 'tooLarge', message: expect.stringContaining('limit') } });
  let count = 0;
  for await (const entry of store.snapshot()) if (entry.ok) count++;
  const purge = () =>
    store.transact(async (tx) => {
      const page = await tx.range({ limit: 5 });
      for (const { key } of page) tx.delete(key);
      return page.length;
    });
  const gone = [await purge(), await purge(), await purge()];
  expect([count, ...gone.map((one) => one.ok && one.value)]).toEqual([9, 5, 4, 0]);
});

test('a value that a transaction writes expires at its time', async () => {
  const bridge = new TimedBridge();
  const store: Numbers = new Store(bridge, textKey, json<number>());
  await store.transact(async (tx) => {
    tx.put('session', 1, { expiresAfterMs: 1_000 });
    tx.put('user', 1);
  });
  await bridge.sleep(900);
  expect(await store.get('session')).toMatchObject({ value: { value: 1 } });
  await bridge.sleep(200);
  // The time of the state advances with the log.
  await store.put('now', 1);
  expect([await store.get('session'), await store.get('user')]).toMatchObject([
    { value: undefined },
    { value: { value: 1 } },
  ]);
});
