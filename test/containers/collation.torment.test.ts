import { expect, test } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, runIn, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';

const compose = `services:
  app: { image: clients, command: sleep infinity, stop_grace_period: 0s }
  db: { image: "postgres:15", environment: { POSTGRES_PASSWORD: pw }, x-selfman: { store: host } }`;

test('a replaced image sorts by language, and is indexed again under another version of ICU', {
  timeout: testMsMax,
}, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  const sql = (text: string) => runIn(first, 'shop', 'app', `psql -qAt postgres://postgres:pw@db -c "${text}"`);
  const indexFile = () => sql("select pg_relation_filenode('t_pkey')");
  await startWithImages(bed, { clients: 'clients' });
  await deployFiles(first, 'shop', { 'compose.yaml': compose });

  await sql("create table t (a text primary key); insert into t values ('Zebra'), ('apple'), ('Äsche')");
  expect(await sql('select a from t order by a')).toBe('apple\nÄsche\nZebra');

  const before = await indexFile();
  writeFiles(first.home, { 'older.sql': "update pg_database set datcollversion = '1.0' where datallowconn" });
  await first.run('psql -h $PWD/a/stores/shop.db.*/own -U _selfman -f older.sql postgres');
  await first.stopPeer();
  await first.startPeer();

  expect(await eventually(indexFile)).not.toBe(before);
  expect(await sql("select count(*) from pg_database where datcollversion = '1.0'")).toBe('0');
});
