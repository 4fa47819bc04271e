/** A copy of production's databases has neither its passwords nor its connections to other servers. */
import { expect, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const files = {
  'shop/compose.yaml': `services:
  blog:
    image: mariadb
    environment: { MYSQL_ROOT_PASSWORD: $PASSWORD, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: $PASSWORD }
  db:
    image: pgvector/pgvector:pg17
    environment: { POSTGRES_PASSWORD_FILE: /run/secrets/db }
    secrets: [db]
secrets: { db: { file: db.txt } }`,
  'shop/.env': 'PASSWORD=top',
  'shop/.env.pr': 'PASSWORD=other',
  'shop/db.txt': 'top\n',
  'shop/db.txt.pr': 'other\n',
};

// Both lead to a socket that does not exist.
const reachOutside = `create extension postgres_fdw;
  create server erp foreign data wrapper postgres_fdw options (host '/nowhere');
  create user mapping for postgres server erp options (user 'erp', password 'secret');
  create subscription orders connection 'host=/nowhere password=secret' publication orders with (connect = false);
  alter subscription orders enable`;
const listOutside = 'select subenabled, subslotname, subconninfo, umoptions from pg_subscription, pg_user_mapping';

test('a copy has its own passwords, and reaches no server of production', { timeout: 2 * testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const selfman = async (words) => (await bed.first.selfman(`${words} < /dev/null`, commandMsMax)).trim();
  const psql = (app, text) => selfman(`exec ${app}.db psql -XqAtwc ${shellWord(text)}`);
  const mariadb = (app, login, text) => selfman(`exec ${app}.blog mariadb -N ${login} blog -e ${shellWord(text)}`);

  await startWithImages(bed, { mariadb: 'mariadb', 'pgvector/pgvector:pg17': 'pgvector' });
  await setUpBackups(bed);
  writeFiles(bed.first.home, files);
  await selfman('deploy ./shop');

  await psql('shop', reachOutside);
  await mariadb('shop', '-uroot -ptop', "create table t as select 7; create user clerk identified by 'secret'");
  await selfman('backups now');

  await selfman('deploy ./shop --env pr --data-from shop --expires 1h');
  await eventually(async () => expect(await mariadb('shop-pr', '-ublog -pother', 'select * from t')).toBe('7'));
  await expect(mariadb('shop-pr', '-ublog -ptop', 'do 1')).rejects.toThrow('Access denied');
  expect(await mariadb('shop-pr', '-uroot -pother', "select user from mysql.user where user = 'clerk'")).toBe('');

  expect(await psql('shop-pr', listOutside)).toBe('f|||{user=erp}');
  expect(await psql('shop', listOutside)).toBe('t|orders|host=/nowhere password=secret|{user=erp,password=secret}');

  await expect(bed.first.run('timeout 20 env SELFMAN_DATA=./a selfman proxy shop-pr.db')).rejects.toThrow(
    '//postgres:other@',
  );
  expect(await selfman("exec --user mysql shop.blog sh -c 'id -un; id -gn'")).toBe('mysql\nmysql');
  await expect(selfman('exec --user ada shop.blog id')).rejects.toThrow('its image has no user ada');
});
