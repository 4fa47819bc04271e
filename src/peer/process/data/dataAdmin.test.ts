import { expect, test } from 'vitest';
import { success } from '../../../base/index.ts';
import { dataLevel } from '../../../hosting/index.ts';
import { systemRecords } from '../../../records/index.ts';
import { DataAdmin } from './dataAdmin.ts';

test('the first deploy of a database waits for a runner that misses the first survey', async () => {
  let surveys = 0;
  const report = { kind: 'peer', peer: 'a', majors: [15], freeBytes: 2 ** 40 };
  const records = {
    put: async () => surveys++,
    list: async (family) => success(new Map(family === systemRecords.data && surveys > 1 ? [['peer/a', report]] : [])),
  };
  const admin = new DataAdmin({
    root: { records, state: async () => ({ versions: { level: dataLevel } }) },
    members: async () => ['a'],
    backupFolder: async () => undefined,
    changed: () => undefined,
  });

  const services = [{ name: 'db', kind: 'store', engine: 'postgres' }];
  expect(await admin.check('shop', { services })).toEqual(success(''));
});
