import { expect, test } from 'vitest';
import { openedRecords } from '../../../../test/fixtures/store/openedRecords.ts';
import { partBytes } from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { recordClientOf } from '../core/recordStore.ts';
import { AppStore } from '../runtime/appStore.ts';
import { OrphanedFiles } from './orphanedFiles.ts';

test('an archive goes at the second sweep without a release, unless a deployment has stored it again', async () => {
  const { records, recordBridge, close } = await openedRecords();
  const store = new AppStore(records, async () => undefined);
  const orphans = new OrphanedFiles(recordClientOf(recordBridge));
  const save = async (hash: string) => (await store.saveFiles(hash, new Uint8Array(partBytes + 1))).ok;
  const sweep = async (apps) => {
    await orphans.sweep(async () => apps);
    return [...(await records.list(systemRecords.files)).value.keys()].map((id) => id.split('/')[0]).join(' ');
  };
  const apps = [{ releases: [{ files: 'used' }] }];
  for (const hash of ['again', 'lost', 'used']) await expect.poll(() => save(hash)).toBe(true);

  expect(await sweep(apps)).toBe('again again lost lost used used');
  expect(await sweep(undefined)).toBe('again again lost lost used used');

  await save('again');
  expect(await sweep(apps)).toBe('again again used used');
  await close();
});
