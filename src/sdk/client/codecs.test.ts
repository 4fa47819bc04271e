import { expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import type { Bytes } from '../../foundation/base/index.ts';
import { bytes, json, Store, type Tuple, textKey, tupleKey, type ValueCodec } from './index.ts';

/** A codec that copies nothing, as some programs use for their buffers. */
const views: ValueCodec<Bytes> = { encode: (value) => value, decode: (value) => value };

async function firstOf<T>(values: AsyncIterable<T>): Promise<T> {
  for await (const value of values) return value;
  throw new Error('there is none');
}

test('changing the returned bytes changes nothing in the store', async () => {
  const store = new Store<string, Bytes>(new StateBridge(), textKey, views);
  const watch = await store.watch();
  if (!watch.ok) throw new Error(watch.error.message);
  await store.put('a', new Uint8Array([1]));
  await store.add('set', new Uint8Array([1]));
  const seen: (Bytes | undefined)[] = [];
  const read = (value: Bytes | undefined): void => {
    seen.push(value?.slice());
    value?.fill(9);
  };
  const entries = [await store.get('a'), await firstOf(store.scan()), await firstOf(store.snapshot())];
  for (const entry of entries) read(entry.ok ? entry.value?.value : undefined);
  const page = await store.range();
  read(page.ok ? page.value.entries[0]?.value : undefined);
  const member = await firstOf(store.members('set'));
  read(member.ok ? member.value : undefined);
  const change = await firstOf(watch.value);
  read(change.ok && change.value.kind === 'put' ? change.value.value : undefined);
  await store.transact(async (tx) => {
    read(await tx.get('a'));
    read((await tx.range({}))[0]?.value);
    const buffer = new Uint8Array([1]);
    tx.put('b', buffer);
    buffer.fill(9);
    read(await tx.get('b'));
  });
  expect(seen).toEqual(Array(9).fill(new Uint8Array([1])));
  const left = await store.range();
  expect(left).toMatchObject({ value: { entries: [{ value: new Uint8Array([1]) }, { value: new Uint8Array([1]) }] } });
});

test('a value that its codec cannot decode gives an error that names its key, and the other entries can be read', async () => {
  const store = new Store<string, unknown>(new StateBridge(), textKey, json());
  const watch = await store.watch();
  if (!watch.ok) throw new Error(watch.error.message);
  await store.put('a', 1);
  await store.as(textKey, bytes).put('b', new Uint8Array([0x68, 0x69]));
  await store.put('c', 3);
  const message = expect.stringContaining('cannot decode the value of "b"');
  const unreadable = { ok: false, error: { kind: 'invalid', problem: 'malformed', message } };
  const inOrder = [{ value: { value: 1 } }, unreadable, { value: { value: 3 } }];
  expect(await Promise.all([store.get('b'), store.range(), store.transact((tx) => tx.get('b'))])).toMatchObject(
    Array(3).fill(unreadable),
  );
  expect(await store.transact((tx) => tx.range({}))).toMatchObject(unreadable);
  const scanned: unknown[] = [];
  const copied: unknown[] = [];
  const told: unknown[] = [];
  for await (const entry of store.scan()) scanned!.push(entry);
  for await (const entry of store.snapshot()) copied!.push(entry);
  for await (const change of watch.value) if (told!.push(change) === 3) break;
  expect([scanned, copied, told]).toMatchObject([inOrder, inOrder, inOrder]);
});

test('a key that its codec cannot decode gives an error too', async () => {
  const store = new Store<string, unknown>(new StateBridge(), textKey, json());
  const tuples = store.as(tupleKey<Tuple>(), json());
  await store.put('\x03no', 1);
  expect(await tuples.range()).toMatchObject({ ok: false, error: { message: expect.stringContaining('"\\x03no"') } });
});
