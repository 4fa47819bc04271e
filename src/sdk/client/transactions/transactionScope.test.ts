import { afterAll, beforeAll, expect, test } from 'vitest';
import { StateBridge } from '../../../../test/fixtures/store/stateBridge.ts';
import { json, Store, type Transaction, textKey } from '../index.ts';

const sentence =
  'this transaction has already ended. The function given to transact must await everything that it starts';
const refusal = { ok: false, error: { kind: 'invalid', message: sentence } };
/** Errors that would have ended the program. */
const uncaught: unknown[] = [];
const note = (thrown: unknown): void => void uncaught.push(thrown);

beforeAll(() => void process.on('unhandledRejection', note));
afterAll(() => void process.off('unhandledRejection', note));

/** Long enough for everything that a body left running. */
const rest = () => new Promise((resolve) => setTimeout(resolve, 50));

async function openStore(): Promise<Store<string, number>> {
  const store = new Store<string, number>(new StateBridge(), textKey, json<number>());
  for (const key of ['a', 'b']) await store.put(key, 1);
  return store;
}

async function valuesIn(store: Store<string, number>): Promise<unknown> {
  const page = await store.range();
  return page.ok ? page.value.entries.map(({ value }) => value) : page.error;
}

test('a body that does not await its reads before writing is refused, because its writes would come too late', async () => {
  const store = await openStore();
  const result = await store.transact(async (tx) => {
    tx.put('a', 5);
    ['a', 'b'].forEach(async (key) => tx.put(key, (await tx.get(key))! + 1));
  });
  expect(result).toMatchObject(refusal);
  await rest();
  expect([await valuesIn(store), uncaught]).toEqual([[1, 1], []]);
});

const failed = Promise.reject(new Error('of no interest'));
failed.catch(() => undefined);

test.each<[string, (tx: Transaction<string, number>) => Promise<unknown>]>([
  ['that nobody needs', async (tx) => void tx.get('a')],
  ['that lost a race', (tx) => Promise.race([tx.get('a'), 'in time'])],
  ['of which one was enough', (tx) => Promise.any([tx.get('a'), tx.get('b').then(() => tx.get('a'))])],
  ['beside what failed', (tx) => Promise.all([tx.get('a'), failed]).catch(() => 'without it')],
])('a body with a read %s is accepted', async (_, body) => {
  const store = await openStore();
  const result = await store.transact(async (tx) => {
    tx.increment('c');
    await body(tx);
  });
  expect([result.ok, await valuesIn(store), uncaught]).toEqual([true, [1, 1, 1], []]);
});

test('calls after the body has returned throw, and a read that is never awaited does not end the program', async () => {
  const store = await openStore();
  const left: (() => unknown)[] = [];
  const result = await store.transact(async (tx) => {
    left.push(
      () => tx.put('a', 2),
      () => tx.delete('a'),
      () => tx.increment('a'),
      () => tx.add('set', 1),
    );
    left.push(() => tx.remove('set', 1));
    return tx;
  });
  if (!result.ok) throw new Error(result.error.message);
  for (const write of left) expect(write).toThrow(sentence);
  await expect(result.value.get('a')).rejects.toThrow(sentence);
  void result.value.range({});
  await rest();
  expect([await valuesIn(store), uncaught]).toEqual([[1, 1], []]);
});

test('the open calls of an aborted attempt finish, and the next attempt counts', async () => {
  const store = await openStore();
  let tries = 0;
  /** A resource that other code may wait for, such as a slot of a limiter. */
  let taken = 0;
  const result = await store.transact(async (tx) => {
    const isFirst = ++tries === 1;
    await tx.range({});
    if (isFirst) await store.put('c', 1);
    const add = async (key: string): Promise<void> => {
      taken++;
      try {
        tx.put(key, ((await tx.get(key)) ?? 0) + 1);
      } finally {
        taken--;
      }
    };
    const adding = ['c', 'd'].map(add);
    if (isFirst) adding.push(rest().then(() => add('c')));
    await Promise.all(adding);
  });
  await rest();
  await rest();
  expect([result.ok, tries, taken, await valuesIn(store), uncaught]).toEqual([true, 2, 0, [1, 1, 2, 1], []]);
});
