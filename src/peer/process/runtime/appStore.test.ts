import { createHash, randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { appsMax, newApp, partBytes } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { AppStore } from './appStore.ts';

test('the files of a release are read as a whole, or not at all', async () => {
  const { records, state, close } = await openedRecords();
  const store = new AppStore(records, async () => (await state()).view);
  const packed = randomBytes(2 * partBytes + 1);
  const hash = createHash('sha256').update(packed).digest('hex');
  await expect.poll(async () => (await store.saveFiles(hash, packed)).ok).toBe(true);
  expect(packed.equals((await store.readFiles(hash))!)).toBe(true);
  await records.delete(systemRecords.files.at(`${hash}/000001`));
  expect(await store.readFiles(hash)).toBeUndefined();
  await close();
});

test('the number of applications is limited, also when two are created at once', async () => {
  const { records, close } = await openedRecords();
  const store = new AppStore(records, async () => undefined);
  const fill = () =>
    records.transact(async (tx) => {
      for (let i = 1; i < appsMax; i++) tx.put(systemRecords.apps.at(`app${i}`), newApp(`app${i}`));
    });
  await expect.poll(async () => (await fill()).ok).toBe(true);
  const created = await Promise.all(['x', 'y'].map((name) => store.change(name, () => newApp(name))));
  expect(created.filter(({ ok }) => !ok)).toEqual([
    {
      ok: false,
      error:
        'a system has at most 200 applications, removed ones included. Delete one with selfman apps remove --forget',
    },
  ]);
  expect((await store.change('app1', (app) => ({ ...app!, isStopped: true }))).ok).toBe(true);
  await close();
});
