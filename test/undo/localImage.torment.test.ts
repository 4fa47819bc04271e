/** The undo of a database from an image, on one peer without a policy. */
import { beforeAll, expect, test, vi } from 'vitest';
import { compose, owner, project, sqlAt, startWithoutPostgres } from '../databases/imageSystem.ts';
import { deployFiles } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });
const files = { ...project, '.env': '' };

const selfman = (words) => bed.first.selfman(`${words} 2>&1`, commandMsMax);
const sql = (statement, login = owner) => eventually(() => sqlAt(bed.first, statement, login));

beforeAll(async () => {
  await startWithoutPostgres(bed);
  await bed.first.run('echo top | selfman secrets set shop PASSWORD');
  await deployFiles(bed.first, 'shop', files);
  await sql('insert into items values (1)');
}, testMsMax);

test('a release has a point of the database, and a dropped table comes back', async () => {
  const changed = { ...files, 'compose.yaml': compose.replace('scale: 2', 'scale: 1') };
  expect(await deployFiles(bed.first, 'shop', changed, '2>&1')).toContain('Restore point p1 has v1 and shop.db');
  await sql('drop table items');

  await selfman('rollback shop --with-data');
  expect(await sql('select count(*) from items')).toBe('1');
});

test('a restore to a time has exactly the commits before it', async () => {
  await selfman('points create shop');
  await sql('insert into items values (2)');
  const time = new Date().toISOString();
  await sql('insert into items values (3)');

  await selfman(`apps restore shop --at ${time}`);
  expect(await sql('select count(*) from items')).toBe('2');
});

test('UNDO-3: a restore brings no replaced password back', async () => {
  await sql("alter role shop password 'renewed'");
  await bed.first.run('echo renewed | selfman secrets set shop PASSWORD', commandMsMax);

  await selfman('apps restore shop --point p1');
  expect(await sql('select count(*) from items', owner.replace('top', 'renewed'))).toBe('1');
  await expect(sqlAt(bed.first, 'select 1')).rejects.toThrow('password authentication failed');
});
