import { expect, test } from 'vitest';
import { levelFor, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { DataAdmin } from './dataAdmin.ts';

/** `reportsAfter` returns the reports that the store has after a number of surveys. */
function adminOf(members, reportsAfter) {
  let surveys = 0;
  const records = {
    put: async () => surveys++,
    list: async (family) => success(new Map(family === systemRecords.data ? reportsAfter(surveys) : [])),
  };

  return new DataAdmin({
    root: { records, state: async () => ({ versions: { level: levelFor.dataTier } }) },
    members: async () => members,
    backupFolder: async () => undefined,
    requiresStandby: () => false,
    changed: () => undefined,
  });
}

test('the first deploy of a database waits for a runner that misses the first survey', async () => {
  const report = { kind: 'peer', peer: 'a', majors: [15], freeBytes: 2 ** 40 };
  const admin = adminOf(['a'], (surveys) => (surveys > 1 ? [['peer/a', report]] : []));

  const services = [{ name: 'db', kind: 'store', engine: 'postgres' }];
  expect(await admin.check('shop', { services })).toEqual(success(''));
});

test('deploy names a peer that has not reported, if the database needs it for a copy', async () => {
  const reports = ['a', 'b'].map((peer) => [peer, { kind: 'peer', peer, majors: [15], freeBytes: 2 ** 40 }]);
  const admin = adminOf(['a', 'b', 'c'], () => reports);

  const warning = await admin.check('shop', { services: [{ name: 'db', kind: 'store', engine: 'postgres' }] });
  expect(warning).toEqual(success(expect.stringContaining('not known yet whether PostgreSQL is on c.')));
});

test.each([
  [{ majors: [17] }, 'c needs PostgreSQL 15'],
  [{ architecture: 'linux arm64' }, 'c needs the architecture linux x64'],
  [{ freeBytes: 0 }, 'c needs 1 GB of free disk space'],
])('deploy says why a peer with %o gets no copy', async (difference, need) => {
  const usual = { kind: 'peer', majors: [15], architecture: 'linux x64', freeBytes: 2 ** 40 };
  const reports = ['a', 'b', 'c'].map((peer) => [peer, { ...usual, peer, ...(peer === 'c' && difference) }]);
  const admin = adminOf(['a', 'b', 'c'], () => reports);

  const warning = await admin.check('shop', { services: [{ name: 'db', kind: 'store', engine: 'postgres' }] });
  expect(warning).toEqual(success(`The database gets only 2 of 3 copies. For another one, ${need}.`));
});
