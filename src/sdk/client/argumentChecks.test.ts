import { describe, expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import { valueBytesMax } from '../../store/state/index.ts';
import { bytes, bytesKey, json, Store, type Transaction, text, textKey, tupleKey } from './index.ts';

const invalid = { ok: false, error: { kind: 'invalid' } };

function openStore(): Store<string, unknown> {
  return new Store<string, unknown>(new StateBridge(), textKey, json());
}

async function valueAt(store: Store<string, unknown>, key: string): Promise<unknown> {
  const found = await store.get(key);
  return found.ok ? found.value?.value : found.error;
}

describe('only whole numbers can be added', () => {
  test.each([19.99 * 100, 1.5, Number.NaN, 2 ** 53, 2n ** 63n, -(2n ** 63n) - 1n, '1' as never])('%s', async (by) => {
    const store = openStore();
    await store.put('n', 1);
    expect(await store.increment('n', by)).toMatchObject(invalid);
    expect(await store.transact(async (tx) => tx.increment('n', by))).toMatchObject(invalid);
    expect(await valueAt(store, 'n')).toBe(1);
  });

  test('all whole numbers can be added', async () => {
    const store = openStore();
    for (const by of [2 ** 53 - 1, -(2n ** 63n), 2n ** 63n - 1n, -0])
      expect(await store.increment('n', by)).toMatchObject({ ok: true });
    expect(await valueAt(store, 'n')).toBe(2 ** 53 - 2);
  });
});

test('an invalid expiry deletes nothing, and an invalid age is not treated as any age', async () => {
  const store = openStore();
  await store.put('session', 'old');
  const never = { expiresAfterMs: Number.NaN };
  expect(await store.put('session', 'new', never)).toMatchObject(invalid);
  expect(await store.transact(async (tx) => tx.put('session', 'new', never))).toMatchObject(invalid);
  expect(await valueAt(store, 'session')).toBe('old');
  const maxStalenessMs = Number.NaN;
  const scanned = await store.scan({ maxStalenessMs }).next();
  expect([
    await store.get('session', { maxStalenessMs }),
    await store.range({ maxStalenessMs }),
    scanned.value,
  ]).toMatchObject([invalid, invalid, invalid]);
});

test('a transaction with a limit of 0 entries gets none and succeeds', async () => {
  const store = openStore();
  await store.put('a', 1);
  expect(await store.transact((tx) => tx.range({ limit: 0 }))).toEqual({ ok: true, value: [] });
  expect(await store.transact((tx) => tx.range({ limit: -1 }))).toMatchObject(invalid);
  expect(await store.range({ limit: 1.5 })).toMatchObject(invalid);
});

test('a write stores the value as it was when the write was called', async () => {
  const store = openStore();
  const buffers = store.as(textKey, bytes);
  const buffer = new Uint8Array([1]);
  const list = [1];
  const writing = buffers.put('alone', buffer);
  await buffers.transact(async (tx) => {
    tx.put('together', buffer);
    buffer.fill(2);
  });
  await store.transact(async (tx) => {
    tx.put('list', list);
    list.push(2);
    expect(await tx.get('list')).toEqual([1]);
  });
  await writing;
  const found = await Promise.all(['alone', 'together'].map((key) => buffers.get(key)));
  expect(found).toMatchObject([{ value: { value: new Uint8Array([1]) } }, { value: { value: new Uint8Array([1]) } }]);
  expect(await valueAt(store, 'list')).toEqual([1]);
});

test('undefined is not a value: writing it fails and deletes nothing', async () => {
  const store = openStore();
  await store.put('order', 1);
  await expect(store.put('order', undefined)).rejects.toThrow('JSON cannot represent a value of type undefined');
  await expect(store.transact(async (tx) => tx.put('order', undefined))).rejects.toThrow(TypeError);
  await expect(store.as(textKey, bytes).put('order', 'text' as never)).rejects.toThrow('expected a Uint8Array');
  expect(await valueAt(store, 'order')).toBe(1);
});

test('the outcome of an operation that was executed but changed nothing is `never`', async () => {
  const bridge = new StateBridge();
  const store = new Store<string, unknown>(bridge, textKey, json());
  const outcomes: unknown[] = [];
  const outcomeOf = async (write: () => Promise<unknown>): Promise<void> => {
    const { session, sequence } = bridge.cell;
    await write();
    const outcome = await store.outcome({ session, sequence });
    outcomes.push(outcome.ok ? outcome.value : outcome.error);
  };
  await outcomeOf(() => store.put('a', 'text'));
  await outcomeOf(() => store.put('a', 'other', { when: 'absent' }));
  await outcomeOf(() => store.increment('a'));
  await outcomeOf(() => store.delete('a'));
  expect(outcomes).toEqual(['executed', 'never', 'never', 'executed']);
});

test('an invalid key is refused instead of becoming a key that others use', async () => {
  const store = openStore();
  await expect(store.put(42 as never, 1)).rejects.toThrow('expected a string, got number');
  await expect(store.range({ prefix: 42 as never })).rejects.toThrow('expected a string, got number');
  await expect(store.as(bytesKey, json()).get('k' as never)).rejects.toThrow('expected a Uint8Array');
  await expect(store.as(textKey, text).put('k', 5 as never)).rejects.toThrow('expected a string, got number');
  const moments = store.as(tupleKey(), json());
  await expect(moments.get([{ atMs: new Date(0) as never }])).rejects.toThrow('a number of milliseconds');
  const wide = store.as({ encode: (name: string) => name, decode: (key) => key }, json());
  await wide.put('café', 1);
  await expect(wide.put('żółw', 2)).rejects.toThrow('one character (0 to 255) for each byte');
  expect(await store.range()).toMatchObject({ value: { entries: [{ value: 1 }] } });
});

test('an empty range cannot be watched', async () => {
  const store = openStore();
  expect(await store.watch({ from: 'b', to: 'a' })).toMatchObject(invalid);
  expect(await store.watch({ prefix: 'log/2024', from: 'log/2025' })).toMatchObject(invalid);
});

test('scan reads to the end even with the limit of a page query', async () => {
  const store = openStore();
  for (const key of ['a', 'b', 'c']) await store.put(key, key);
  const query = { limit: 0, from: 'a' };
  const found: unknown[] = [];
  for await (const entry of store.scan(query)) found.push(entry.ok && entry.value.key);
  expect(found).toEqual(['a', 'b', 'c']);
});

const longKey = 'k'.repeat(1_100);

function openStateStore(): { store: Store<string, unknown>; bridge: StateBridge } {
  const bridge = new StateBridge();
  return { store: new Store<string, unknown>(bridge, textKey, json()), bridge };
}

test.each<[string, (tx: Transaction<string, unknown>) => void, string]>([
  ['a long key', (tx) => tx.put(longKey, 1), 'longer than 1024 bytes'],
  ['a long value', (tx) => tx.put('long', 'v'.repeat(8 * 1024 * 1024)), 'longer than 8388608 bytes'],
  ['a counter under a long key', (tx) => tx.increment(longKey), 'longer than 1024 bytes'],
  ['a set under a long key', (tx) => tx.add(longKey, 'member'), 'longer than 1024 bytes'],
  ['a member to take out of such a set', (tx) => tx.remove(longKey, 'member'), 'longer than 1024 bytes'],
  ['a long member', (tx) => tx.add('set', 'm'.repeat(valueBytesMax)), 'longer than 8388608 bytes'],
])('a transaction that would write %s has no effect, and the error contains the limit', async (_, write, limit) => {
  const { store, bridge } = openStateStore();
  await store.put('balance', 10);
  const before = bridge.entries;
  const written = await store.transact(async (tx) => {
    tx.put('balance', 0);
    write(tx);
    tx.add('payments', 'ten');
  });
  expect(written).toMatchObject({ ok: false, error: { kind: 'invalid', message: expect.stringContaining(limit) } });
  expect(await store.get('balance')).toMatchObject({ value: { value: 10 } });
  expect(bridge.entries).toBe(before);
});

test('the largest allowed key, value and member are written, with the same limits as outside of transactions', async () => {
  const { store } = openStateStore();
  const names = store.as(textKey, text);
  const [fits, isLonger] = [valueBytesMax, valueBytesMax + 1].map((length) => 'm'.repeat(length));
  expect([await names.add('set', fits!), await names.add('set', isLonger!)]).toMatchObject([
    { ok: true },
    { ok: false },
  ]);
  const written = await store.as(textKey, bytes).transact(async (tx) => {
    tx.put('k'.repeat(1024), new Uint8Array(8 * 1024 * 1024));
    tx.increment('n'.repeat(1024));
  });
  expect(written).toMatchObject({ ok: true });
  expect(await names.transact(async (tx) => tx.add('set', fits!))).toMatchObject({ ok: true });
  expect(await names.transact(async (tx) => tx.add('set', isLonger!))).toMatchObject({ ok: false });
});

test('a key that is too long to exist can be deleted like any other missing key', async () => {
  const { store } = openStateStore();
  expect(await store.transact(async (tx) => tx.delete(longKey))).toMatchObject({ ok: true });
});
