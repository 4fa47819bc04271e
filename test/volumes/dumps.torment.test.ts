import { expect, test } from 'vitest';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, runIn } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const environment = '{ MYSQL_ROOT_PASSWORD: top, MYSQL_DATABASE: bank, MYSQL_USER: bank, MYSQL_PASSWORD: pw }';
const compose = `services: { db: { image: mariadb, environment: ${environment} } }`;

test('a dump that cannot be loaded replaces no database, and its files are saved', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const selfman = (words) => bed.first.selfman(words, commandMsMax);
  const sql = (text) => runIn(bed.first, 'bank', 'db', `echo '${text}' | mariadb -N -h db -ubank -ppw bank`);
  const expectSum = (sum) =>
    eventually(async () => expect(Number(await sql('select sum(n) from t'))).toBe(sum), commandMsMax);
  const backups = async () =>
    JSON.parse(await selfman('backups --json')).snapshots.filter(({ kind }) => kind === 'folder');

  await startWithImages(bed, { mariadb: 'mariadb' });
  await deployFiles(bed.first, 'bank', { 'compose.yaml': compose });
  await sql('create table t (n int, check (n > 0)); insert into t values (1)');
  await setUpBackups(bed);
  await selfman('backups now');
  const [good] = await backups();

  await sql('set check_constraint_checks = 0; insert into t values (-10)');
  await expect(selfman('backups now')).rejects.toThrow('its restored dump cannot be loaded');
  await eventually(async () => expect((await backups()).findIndex(({ id }) => id === good.id)).toBe(2), commandMsMax);
  expect(await selfman('logs bank.db')).toContain('its files instead of a dump');

  const [, bad] = await backups();
  expect(await selfman('backups')).toMatch(new RegExp(`${bad.id.slice(0, 8)}.*not verified`));
  await sql('insert into t values (100)');
  await expect(selfman(`backups restore --folder bank.db --snapshot ${bad.id}`)).rejects.toThrow('cannot be loaded');
  await expectSum(91);

  await selfman('backups restore --folder bank.db --at 0s');
  await expectSum(-9);

  await selfman(`backups restore --folder bank.db --snapshot ${good.id}`);
  await expectSum(1);
});
