import { expect, test } from 'vitest';
import { StateBridge } from '../../../test/fixtures/store/stateBridge.ts';
import type { Command } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import type { CallWay } from './bridge.ts';
import { json, Store } from './index.ts';
import { textKey } from './keyCodec.ts';

async function filledStore(): Promise<Store<string, number>> {
  const store = new Store(new StateBridge(), textKey, json<number>());
  for (const [i, key] of ['a', 'b', 'c'].entries()) await store.put(key, i);
  return store;
}

test('isDown reads in descending order, as reverse does, and more says the same as hasMore', async () => {
  const store = await filledStore();
  const old = { isDown: true, after: 'c', limit: 1 };
  const page = await store.range(old);
  expect(page).toMatchObject({ value: { entries: [{ key: 'b' }], hasMore: true, more: true } });
  expect(await store.range({ reverse: true, after: 'c', limit: 1 })).toEqual(page);
  expect(await store.transact((tx) => tx.range(old))).toMatchObject({ value: [{ key: 'b' }] });
  expect((await store.scan({ isDown: true }).next()).value).toMatchObject({ value: { key: 'c' } });
});

test('inBytes keeps the names of the query, which its store understands', async () => {
  const { store, query } = (await filledStore()).inBytes({ isDown: true });
  expect(query.isDown).toBe(true);
  expect(await store.range(query)).toMatchObject({ value: { entries: [{ value: 2 }, { value: 1 }, { value: 0 }] } });
});

/** Remembers the maximum age that each call allows. */
class AgeBridge extends StateBridge {
  readonly agesMs: (number | undefined)[] = [];

  override call(command: Command, _timeoutMs?: number, how?: CallWay): Promise<Reply> {
    this.agesMs.push(how?.maxStalenessMs);
    return super.call(command);
  }
}

test('staleMs sets the maximum age, as maxStalenessMs does', async () => {
  const bridge = new AgeBridge();
  const store = new Store(bridge, textKey, json());
  await store.get('a', { staleMs: 5 });
  await store.range({ staleMs: 6 });
  await store.scan({ staleMs: 7 }).next();
  await store.get('a', { maxStalenessMs: 8 });
  expect(bridge.agesMs).toEqual([5, 6, 7, 8]);
});
