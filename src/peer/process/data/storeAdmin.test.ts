import { afterAll, beforeAll, expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { newApp } from '../../../apps/hosting/index.ts';
import { ask } from '../../../sdk/client/index.ts';
import { prefixOfDatabase } from '../../../store/command/index.ts';
import { storePrefixOf, systemRecords } from '../../../store/records/index.ts';
import { putOf } from '../storeRestore/storeSpace.ts';
import { StoreAdmin } from './storeAdmin.ts';

let root: Awaited<ReturnType<typeof openedRecords>>;
beforeAll(async () => {
  root = await openedRecords();
});
afterAll(() => root.close());

const put = (key) => expect.poll(async () => (await ask(root.bridge, putOf(key, Buffer.from('1')))).ok).toBe(true);

test('stores are found and deleted in all Redis databases, but only unused ones', async () => {
  const admin = new StoreAdmin(root);
  const names = async (app) => (await admin.list(app)).value.map(({ app, service, isUsed }) => [app, service, isUsed]);

  for (const store of ['shop.cache', 'shop.old', 'shop.old-2', 'shop-2.cache']) await put(`${storePrefixOf(store)}key`);
  for (const store of ['shop.old', 'blog.jobs']) await put(`${prefixOfDatabase(3)}${storePrefixOf(store)}key`);
  await put('selfman:store:of a user');

  const releases = [{ number: 1, services: [{ name: 'cache', kind: 'store' }] }];
  await root.records.put(systemRecords.apps.at('shop'), { ...newApp('shop'), live: 1, releases });
  expect(await names()).toHaveLength(5);

  expect((await admin.delete('shop.cache')).error).toContain('is in use');
  expect((await admin.delete('shop.old')).ok).toBe(true);

  expect(await names('shop')).toEqual([
    ['shop', 'cache', true],
    ['shop', 'old-2', false],
  ]);
});
