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

test.each([
  [{ b: 'L', c: 'L' }, /--lose-commits. The last copy that was up to date is on c$/],
  [{ b: 'L' }, /is on c, which does not answer$/],
  [{ b: 'L', c: '' }, /--lose-commits$/],
])('a volume that waits names its best copy, with the lineages %j', (lineages, problem) => {
  const roles = { primary: 'a', copies: ['a', 'b', 'c'], sync: '', lastWhole: 'c' };
  const volume = { kind: 'volume', id: '1', name: 'shop.db', lineage: 'L', ...roles };
  const reportOf = (peer, lineage) => ({ peer, databases: {}, folders: {}, volumes: { 1: { lineage } } });
  const hosts = new Map(Object.entries(lineages).map(([peer, lineage]) => [peer, reportOf(peer, lineage)]));

  const [report] = dataReports({ sets: [volume], hosts, specs: [{ kind: 'folder', name: 'shop.db' }] });
  expect(report.problem).toMatch(problem);
});

test('PG-21: writes that wait are an outage, with the command and the setting that end it', () => {
  const roles = { primary: 'a', copies: ['a', 'b', 'c'], sync: 'b', isStalled: true };
  const database = { kind: 'database', id: '1', name: 'shop.db', ...roles };
  const own = { role: 'primary', isOpen: true, standbys: [], figures: { bytes: 0 } };
  const hosts = new Map([['a', { peer: 'a', majors: [], databases: { 1: own }, folders: {} }]]);

  expect(dataReports({ sets: [database], hosts, specs: [database] })).toMatchObject([
    { state: 'unavailable', problem: expect.stringMatching(/promote shop.db a --alone, or set guardrails.standby/) },
  ]);
});

test.each([
  [{}, /^it waits for a, .* --lose-commits. The newest copy is on c$/],
  [{ a: { term: 1, hasData: false, settled: [], figures: { lag: {} } } }, /^a has lost its files.* is on c$/],
])('KEEP-3: a copied folder without its files names the command and the newest copy (%#)', (ofPrimary, problem) => {
  const roles = { term: 1, primary: 'a', copies: ['a', 'b', 'c'], current: ['b', 'c'] };
  const folder = { kind: 'folder', id: '1', name: 'shop.web', ...roles };
  const copyAt = (version) => ({ hasData: true, figures: { version } });
  const states = Object.entries({ ...ofPrimary, b: copyAt(1), c: copyAt(2) });
  const hosts = new Map(states.map(([peer, state]) => [peer, { peer, databases: {}, folders: { 1: state } }]));

  expect(dataReports({ sets: [folder], hosts, specs: [folder] })).toMatchObject([
    { state: 'unavailable', problem: expect.stringMatching(problem) },
  ]);
});
