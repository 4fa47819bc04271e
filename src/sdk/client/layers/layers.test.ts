import { expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import { TimedBridge } from '../../../../test/fixtures/store/timedBridge.ts';
import { bytesEqual } from '../../../foundation/base/index.ts';
import { bytes, bytesKey, json, Store, type Tuple, textKey, tupleKey } from '../index.ts';
import { Blobs, deleteRange, IndexedTable, Pages, Queue } from './index.ts';
import { partBytes } from './limits.ts';

function openStore(): Store<string, unknown> {
  return new Store<string, unknown>(new StateBridge(), textKey, json());
}

function good<T>(result: { ok: true; value: T } | { ok: false; error: unknown }): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

async function keysOf<K>(store: Store<K, unknown>): Promise<K[]> {
  return good(await store.range()).entries.map(({ key }) => key);
}

test('tuples of all types keep their order and are decoded unchanged', async () => {
  const inOrder: Tuple[] = [
    [],
    [''],
    ['', 'a'],
    ['\0'],
    ['a'],
    ['a', -Infinity],
    ['a', -1.5],
    ['a', 0],
    ['a', 2],
    ['a', 10],
    ['a\0'],
    ['ab'],
    [new Uint8Array([])],
    [new Uint8Array([0])],
    [new Uint8Array([0, 255])],
    [{ atMs: -1 }],
    [{ atMs: 1_800_000_000_000 }],
    [false],
    [true, 'more'],
    [[]],
    [['a']],
    [['a'], 'x'],
    [['a', 0]],
    [['a', ['\0', 1]], true],
    [['b']],
  ];
  const store = openStore().as(tupleKey<Tuple>(), json());
  for (const key of [...inOrder].reverse()) good(await store.put(key, 1));
  expect(await keysOf(store)).toEqual(inOrder);
});

test('a subspace contains only its own keys', async () => {
  const store = openStore();
  const [users, usersToo] = [
    ['app', 'users'],
    ['app', 'users2'],
  ].map((space) => store.as(tupleKey(space), json()));
  good(await users!.put(['ada'], 1));
  good(await users!.put([], 2));
  good(await usersToo!.put(['bob'], 3));
  expect(await keysOf(users!)).toEqual([[], ['ada']]);
  expect(await keysOf(usersToo!)).toEqual([['bob']]);
  expect(good(await users!.range({ reverse: true, limit: 1 })).entries[0]!.key).toEqual(['ada']);
  expect(await keysOf(store.as(tupleKey(), json()))).toHaveLength(3);
});

test('concurrent increments of a counter cause no retries', async () => {
  const bridge = new StateBridge();
  const store = new Store<string, unknown>(bridge, textKey, json());
  const adding = Array.from({ length: 50 }, (_, i) =>
    store.transact(async (tx) => {
      tx.increment('visits');
      tx.put(`visitor ${i}`, true);
    }),
  );
  await Promise.all(adding);
  expect([bridge.conflicts, good(await store.increment('visits', 8)), good(await store.get('visits'))?.value]).toEqual([
    0, 58, 58,
  ]);
});

test('queued items are taken once and in order, with concurrent callers', async () => {
  const queue = new Queue<number>(openStore(), ['work']);
  for (let i = 0; i < 30; i++) good(await queue.put(i));
  const taken = await Promise.all(Array.from({ length: 10 }, () => queue.take()));
  expect(taken.map(good).sort((a, b) => a! - b!)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  await Promise.all([100, 101, 102].map((value) => queue.put(value)));
  const rest: (number | undefined)[] = [];
  for (let value = good(await queue.take()); value !== undefined; value = good(await queue.take())) rest.push(value);
  expect(rest.slice(0, 20)).toEqual(Array.from({ length: 20 }, (_, i) => i + 10));
  expect(rest.slice(20).sort()).toEqual([100, 101, 102]);
});

test('an item taken with its work stays in the queue until the work is done, and only one caller gets it', async () => {
  const bridge = new TimedBridge();
  const queue = new Queue<string>(new Store<string, unknown>(bridge, textKey, json()), ['work']);
  for (const task of ['wash', 'dry']) good(await queue.put(task));
  const breakOff = async (): Promise<void> => {
    throw new Error('no water');
  };
  await expect(queue.take(breakOff)).rejects.toThrow('no water');
  const done: string[] = [];
  const work = async (task: string): Promise<void> => {
    await bridge.sleep(1_000);
    done.push(task);
  };
  const taken = await Promise.all([queue.take(work), queue.take(work), queue.take(work)]);
  expect(taken.map(good).sort()).toEqual(['dry', 'wash', undefined]);
  expect(done).toEqual(['wash', 'dry']);
});

test('an index finds rows by their content and follows every change', async () => {
  interface User {
    readonly city: string;
    readonly tags: readonly string[];
  }
  const store = openStore();
  const users = new IndexedTable<User, 'city' | 'tag'>(store, ['users'], {
    city: ({ city }: User) => [[city]],
    tag: ({ tags, city }: User) => tags.map((tag) => [tag, city]),
  });
  good(await users.put(['ada'], { city: 'London', tags: ['math', 'poems'] }));
  good(await users.put(['bob'], { city: 'Berlin', tags: ['math'] }));
  const found = async (index: 'city' | 'tag', ...place: Tuple) =>
    good(await users.find(index, place)).map(({ key }) => key[0]);
  expect(await found('city', 'London')).toEqual(['ada']);
  expect(await found('tag', 'math')).toEqual(['bob', 'ada']);
  expect(await found('tag', 'math', 'London')).toEqual(['ada']);
  good(await users.put(['ada'], { city: 'Paris', tags: [] }));
  expect([await found('city', 'London'), await found('tag', 'math'), await found('city')]).toEqual([
    [],
    ['bob'],
    ['bob', 'ada'],
  ]);
  expect(good(await users.get(['ada']))).toEqual({ city: 'Paris', tags: [] });
  expect([good(await users.delete(['ada'])), good(await users.delete(['ada']))]).toEqual([true, false]);
  expect(await found('city')).toEqual(['bob']);
  good(await users.delete(['bob']));
  expect(await keysOf(store)).toEqual([]);
});

test('a large value is read as a whole, and replaced versions leave no parts behind', async () => {
  const store = openStore();
  const blobs = new Blobs(store, ['files']);
  const value = (fill: number, length: number): Uint8Array => new Uint8Array(length).fill(fill);
  for (const length of [0, 1, partBytes, 20 * partBytes + 7]) {
    good(await blobs.put('one', value(length & 7, length)));
    expect(bytesEqual(good(await blobs.get('one'))!, value(length & 7, length))).toBe(true);
  }
  await Promise.all([1, 2, 3].map((fill) => blobs.put('one', value(fill, 2 * partBytes))));
  const read = good(await blobs.get('one'))!;
  expect([1, 2, 3].filter((fill) => bytesEqual(read, value(fill, 2 * partBytes)))).toHaveLength(1);
  expect(good(await blobs.get('none'))).toBeUndefined();
  expect([good(await blobs.delete('one')), good(await blobs.delete('one'))]).toEqual([true, false]);
  expect(await keysOf(store.as(tupleKey(['files', 'part']), json()))).toEqual([]);
});

test('a value that is not a Uint8Array does not replace a large value', async () => {
  const blobs = new Blobs(openStore(), ['files']);
  const value = new Uint8Array([1, 2]);
  good(await blobs.put('one', value));
  await expect(blobs.put('one', value.buffer as never)).rejects.toThrow('must be a Uint8Array');
  expect(good(await blobs.get('one'))).toEqual(value);
});

test('an index returns as many rows as requested, even if they fill several pages', async () => {
  const people = new IndexedTable<number, 'all'>(openStore(), ['people'], { all: () => [['here']] });
  await Promise.all(Array.from({ length: 1_100 }, (_, i) => people.put([i], i)));
  const found = async (limit: number) => good(await people.find('all', ['here'], limit)).map(({ value }) => value);
  expect(await found(1_050)).toEqual(Array.from({ length: 1_050 }, (_, i) => i));
  expect(await found(Number.POSITIVE_INFINITY)).toHaveLength(1_100);
});

test('deleting a large value during a write removes it, or finds nothing and the write succeeds', async () => {
  const store = openStore();
  const blobs = new Blobs(store, ['files']);
  const value = new Uint8Array(20 * partBytes).fill(7);
  for (let steps = 0; steps < 12; steps++) {
    const name = `deleted after ${steps}`;
    const putting = blobs.put(name, value);
    for (let i = 0; i < steps; i++) await store.get('step');
    const wasThere = good(await blobs.delete(name));
    good(await putting);
    const left = good(await blobs.get(name));
    expect(left === undefined ? 'gone' : bytesEqual(left, value), name).toBe(wasThere ? 'gone' : true);
    await blobs.delete(name);
  }
  expect(await keysOf(store.as(tupleKey(['files', 'part']), json()))).toEqual([]);
});

test('a range of any length is deleted, and its neighbours stay', async () => {
  const store = openStore().as(tupleKey<readonly [string, number]>(), json());
  const numbers = Array.from({ length: 1_200 }, (_, i) => i);
  await Promise.all(numbers.map((i) => store.put(['old', i], i)));
  good(await store.put(['new', 1], 1));
  expect(good(await deleteRange(store, { prefix: ['old'] }))).toBe(1_200);
  expect(await keysOf(store)).toEqual([['new', 1]]);
});

test('DB-3: a range around the stores of applications is deleted without them', async () => {
  const store = openStore();
  for (const key of ['a', 'selfman:store:shop.data:cart', 'z']) good(await store.put(key, '1'));

  expect(good(await deleteRange(store, {}))).toBe(2);
  expect(good(await deleteRange(store, { prefix: 'selfman:store:shop.' }))).toBe(1);
});

test('pages continue from a token, without state in between', async () => {
  const keys = tupleKey<readonly [string, number]>();
  const store = openStore().as(keys, json<number>());
  await Promise.all(Array.from({ length: 25 }, (_, i) => store.put(['list', i], i)));
  const seen: number[] = [];
  let token: string | undefined;
  do {
    const pages = new Pages(store, keys, { limit: 10, reverse: true });
    const { entries, next } = good(await pages.page(token));
    seen.push(...entries.map(({ value }) => value));
    token = next;
  } while (token !== undefined);
  expect(seen).toEqual(Array.from({ length: 25 }, (_, i) => 24 - i));
});

test('an index uses values as decoded from JSON, so each change finds the old entries', async () => {
  interface Reading {
    readonly at: Date | string;
    readonly degrees: number | null;
  }
  const store = openStore();
  const readings = new IndexedTable<Reading, 'at' | 'degrees'>(store, ['readings'], {
    at: ({ at }: Reading) => [[String(at)]],
    degrees: ({ degrees }: Reading) => [[degrees ?? 'none']],
  });
  const at = new Date(0);
  for (const degrees of [Number.NaN, -0, 5]) {
    good(await readings.put(['cellar'], { at, degrees }));
    const place = Number.isNaN(degrees) ? 'none' : degrees + 0;
    expect(good(await readings.find('degrees', [place]))).toHaveLength(1);
  }
  expect(good(await readings.find('at', [at.toJSON()]))).toHaveLength(1);
  expect(good(await readings.delete(['cellar']))).toBe(true);
  expect(await keysOf(store)).toEqual([]);
});

test('zero is the same number in a key with either sign', async () => {
  const store = openStore().as(tupleKey(), json());
  good(await store.put([-0], 1));
  expect(good(await store.get([0]))?.value).toBe(1);
});

test('undefined cannot be put into a queue', async () => {
  const queue = new Queue<unknown>(openStore(), ['work']);
  await expect(queue.put(undefined)).rejects.toThrow('JSON cannot represent a value of type undefined');
});

test('a row is not written if its index entry is too long', async () => {
  const store = openStore();
  const notes = new IndexedTable<string, 'text'>(store, ['notes'], { text: (text) => [[text]] });
  expect(await notes.put(['long'], 'n'.repeat(1_100))).toMatchObject({ ok: false, error: { problem: 'tooLarge' } });
  expect(await keysOf(store)).toEqual([]);
});

test('a prefix does not match a longer text that continues after a zero byte', async () => {
  const root = openStore();
  const store = root.as(tupleKey<Tuple>(), json<number>());
  for (const key of [['a', 1], ['a\0b', 1], ['a\0b']]) good(await store.put(key, 1));
  expect(await keysOf(root.as(tupleKey(['a']), json()))).toEqual([[1]]);
  const watch = good(await store.watch({ prefix: ['a'] }));
  expect(good(await deleteRange(store, { prefix: ['a'] }))).toBe(1);
  expect(await keysOf(store)).toEqual([['a\0b'], ['a\0b', 1]]);
  good(await store.delete(['a\0b']));
  good(await store.put(['a', 2], 2));
  const told: unknown[] = [];
  for await (const change of watch) if (told.push(good(change).kind) === 2) break;
  expect(told).toEqual(['deleted', 'put']);
  const people = new IndexedTable<string, 'name'>(root, ['people'], { name: (name) => [[name]] });
  for (const name of ['ada', 'ada\0lovelace']) good(await people.put([name], name));
  expect(good(await people.find('name', ['ada'])).map(({ value }) => value)).toEqual(['ada']);
});

/** Entries as another program may have written them, with arbitrary bytes as keys and values. */
async function openForeign(count: number): Promise<Store<string, unknown>> {
  const store = openStore();
  const raw = store.as(bytesKey, bytes);
  const keys = Array.from({ length: count }, (_, i) => new Uint8Array([0x6b, 0xff - (i >> 8), i & 0xff]));
  for (const key of keys) good(await raw.put(key, new Uint8Array([0x37])));
  good(await store.put('l', 1));
  return store;
}

test('a range is deleted even if its keys are not valid text and its values not valid JSON', async () => {
  const store = await openForeign(600);
  good(await store.as(textKey, bytes).put('k', new Uint8Array([0xff])));
  // The query may have been made to list the first entries.
  const query = { prefix: 'k', limit: 10, reverse: true };
  expect(good(await deleteRange(store, query))).toBe(601);
  expect(await keysOf(store)).toEqual(['l']);
});

test('pages continue after keys that are not valid text', async () => {
  const pages = new Pages(await openForeign(5), textKey, { prefix: 'k', limit: 2 });
  const sizes: number[] = [];
  let token: string | undefined;
  do {
    const { entries, next } = good(await pages.page(token));
    sizes.push(entries.length);
    token = next;
  } while (token !== undefined && sizes.length < 10);
  expect(sizes).toEqual([2, 2, 1]);
});

test('a transaction that reads a key it could not write again reports this', async () => {
  const store = await openForeign(1);
  const found = await store.transact((tx) => tx.range({ prefix: 'k' }));
  expect(found).toMatchObject({
    ok: false,
    error: { kind: 'invalid', message: expect.stringContaining('k\\xff\\x00') },
  });
  expect(await store.transact((tx) => tx.range({ prefix: 'l' }))).toMatchObject({ ok: true, value: [{ key: 'l' }] });
});
