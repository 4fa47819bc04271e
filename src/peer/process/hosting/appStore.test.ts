import { createHash, randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { openedRecords } from '../../../../test/openedRecords.ts';
import { bytes } from '../../../client/index.ts';
import { partBytes } from '../../../hosting/index.ts';
import { recordName } from '../records/recordStore.ts';
import { AppStore } from './appStore.ts';

test('the files of a release are read as a whole, or not at all', async () => {
  const { records, report, close } = await openedRecords();
  const store = new AppStore(records, async () => (await report()).view);
  const packed = randomBytes(2 * partBytes + 1);
  const hash = createHash('sha256').update(packed).digest('hex');
  await expect.poll(async () => (await store.saveFiles(hash, packed)).ok).toBe(true);
  expect(packed.equals((await store.readFiles(hash))!)).toBe(true);
  await records.as(recordName, bytes).delete(`files/${hash}/000001`);
  expect(await store.readFiles(hash)).toBeUndefined();
  await close();
});
