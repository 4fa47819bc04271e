import { expect, test } from 'vitest';
import { dataReports } from './dataReports.ts';

test.each([
  ['', [], 'no peer with PostgreSQL 15 has the folder /backups'],
  ['', ['b'], 'no peer has been chosen to write them yet'],
  ['a', ['b'], 'a, which writes them, does not have the folder /backups'],
  ['c', ['b'], 'c, which writes them, does not answer'],
  ['b', ['b'], undefined],
])('the problem of backups with the archiver "%s" and the folder at %j is true', (archiver, withFolder, problem) => {
  const database = { kind: 'database', id: '1', name: 'shop.db', major: 15, primary: 'a', copies: ['a'], archiver };
  const reportOf = (peer) => ({
    peer,
    majors: [15],
    databases: {},
    folders: {},
    hasBackupFolder: withFolder.includes(peer),
  });
  const hosts = new Map(['a', 'b'].map((peer) => [peer, reportOf(peer)]));

  const [report] = dataReports({ sets: [database], hosts, specs: [], backupFolder: '/backups' });
  expect(report.backupProblem).toBe(problem);
});
