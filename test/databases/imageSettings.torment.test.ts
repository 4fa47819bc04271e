import { beforeAll, expect, test, vi } from 'vitest';
import { setUpBackups } from '../fixtures/containers/containerBed.ts';
import { deployFiles, type Files } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { compose, owner, port, project, psqlLine, sqlAt, startWithoutPostgres } from './imageSystem.ts';

vi.setConfig({ testTimeout: testMsMax });

const bed = bedForFile({ machines: 1 });
let registry: Registry;

const selfman = (words: string) => bed.first.selfman(words, commandMsMax);
const sql = (statement: string, login?: string) => sqlAt(bed.first, statement, login);
const deploy = (changes: Files = {}, app = 'shop') => deployFiles(bed.first, app, { ...project, ...changes });
const deployWith = (text: string, other: string) => deploy({ 'compose.yaml': compose.replace(text, other) });
const expectSoon = (statement: string, result: string) =>
  eventually(async () => expect(await sql(statement)).toBe(result));
const startTime = () => sql('select pg_postmaster_start_time()');

beforeAll(async () => {
  registry = await startWithoutPostgres(bed);
}, testMsMax);

test('a failing init script fails the deployment, and the next one begins with an empty database', async () => {
  const script = 'psql --username="$POSTGRES_USER" --command="select from $POSTGRES_PASSWORD" orders';
  await expect(deploy({ '.env': 'PASSWORD=not_for_readers', 'init/3.sh': script })).rejects.toThrow(
    '"***" does not exist',
  );

  const output = await deploy();
  expect(output).toContain('db runs as managed PostgreSQL 17 from its image');
  expect(output).toContain('ignores their values: fsync');
  expect(await sql("select count(*) from pg_database where datname in ('orders', 'second')")).toBe('2');
  expect(await sql('select word from cache')).toBe('kept');
});

test('PG-14: each role needs its own password, and that of the system has none', async () => {
  expect(await sql('select current_user, count(*) from items', 'user=clerk password=other dbname=orders')).toBe(
    'clerk|0',
  );
  expect(await sql('create role later login superuser; show is_superuser')).toBe('on');

  for (const login of ['user=clerk password=top', 'user=later password=top', 'user=_selfman password=top'])
    await expect(sql('select 1', `${login} dbname=orders`)).rejects.toThrow('password authentication failed');
  await expect(sql('select 1', `${owner} replication=database`)).rejects.toThrow('offers no replication');
});

test('PG-16: the application has its settings, except those that would weaken its commits', async () => {
  const names = 'max_connections,work_mem,shared_preload_libraries,fsync,synchronous_standby_names,data_checksums';
  const settings = `select string_agg(current_setting(name), '|') from unnest('{${names}}'::text[]) as name`;

  for (const setting of ['fsync = off', 'synchronous_standby_names = other']) await sql(`alter system set ${setting}`);
  await sql('select pg_reload_conf()');
  await expectSoon("select count(*) from pg_file_settings where sourcefile ~ 'auto'", '1');
  await expectSoon(settings, '60|7MB|pg_stat_statements|on||on');

  await sql('alter role clerk set synchronous_commit = off');
  await eventually(async () => expect(await selfman('status || true')).toContain('clerk has synchronous_commit=off'));
  await sql('alter role clerk reset all');
});

test('the status names a wal_level of an init script, and the log a replaced max_wal_size and no own query', async () => {
  const lines = "include_if_exists = 'absent.conf'\\nmax_wal_size = 5GB\\n";
  const init = {
    'init/3.sql': 'alter system set wal_level = logical',
    'init/4.sh': `printf "${lines}" >> "$PGDATA/postgresql.conf"`,
  };
  await deploy({ ...init, 'compose.yaml': compose.replaceAll(`${port}`, `${port + 1}`) }, 'tuned');
  const status = () => selfman('status || true');

  await eventually(async () => expect(await status()).toContain('ALTER SYSTEM has set wal_level=logical'));
  await sql('alter system set wal_level = replica', `${owner} port=${port + 1}`);
  await eventually(async () => expect(await status()).not.toContain('wal_level'));

  const log = await selfman('logs tuned.db');
  expect(log).toContain('To keep 5GB');
  expect(log).not.toContain('pg_file_settings');
  await selfman('apps remove tuned --forget');
});

test('the pool of a superuser leaves connections for the system', async () => {
  const before = await startTime();
  const sessions = Array.from({ length: 60 }, () => bed.clients.spawn(psqlLine(bed.first)));

  await eventually(() => expect(sql('select')).rejects.toThrow('too many clients'));
  await eventually(async () => expect(sessions.filter(({ exitCode }) => exitCode === null)).toHaveLength(57));
  await setUpBackups(bed);
  await selfman('backups now');

  for (const session of sessions) session.stdin.end();
  expect(await eventually(startTime)).toBe(before);
});

test('a wrong setting and another major version are refused, and a changed init script restarts nothing', async () => {
  const before = await startTime();
  await registry.push(await testImage('postgres'), 'postgres:15');

  await expect(deployWith('work_mem', 'work_memory')).rejects.toThrow('unrecognized configuration parameter');
  await expect(deployWith('pgvector/pgvector:pg17', 'postgres:15')).rejects.toThrow('Name version 17');
  await expect(deployWith('fsync=off', 'wal_level=logical')).rejects.toThrow('begins empty');
  await deploy({ 'init/3.sql': 'drop table items' });

  expect(await startTime()).toBe(before);
});

test('a value of ALTER SYSTEM with which no server starts can be taken back', async () => {
  const before = await startTime();
  await sql("alter system set shared_preload_libraries = 'a,b'");
  await selfman('apps restart shop');

  await eventually(async () => expect(await startTime()).not.toBe(before));
  expect(await sql('show shared_preload_libraries')).toBe('pg_stat_statements');
  await sql('alter system set shared_preload_libraries = pg_stat_statements');
});

test('PG-15: the indexes of texts are rebuilt after another library has sorted them', async () => {
  const files = async () =>
    (await sql("select pg_relation_filenode('items_pkey'), pg_relation_filenode('items_name_key')")).split('|');
  const [ofNumbers, ofTexts] = await files();

  await sql("update notes set value = 'glibc 2.24' where name = 'collations'", `${owner} dbname=_selfman`);
  await sql('drop database postgres');
  await selfman('apps restart shop');

  await eventually(async () => expect((await files())[1]).not.toBe(ofTexts));
  expect((await files())[0]).toBe(ofNumbers);
});

test('a backup is restored into a database with another login', async () => {
  const other = compose
    .replaceAll(`${port}`, `${port + 1}`)
    .replace('shop', 'copy')
    .replace('orders', 'trial');
  await deploy({ 'compose.yaml': other, '.env': 'PASSWORD=own' }, 'staging');
  await sql("insert into items values (1, 'one')");
  await selfman('backups now');

  await selfman('backups restore --database shop.db --as staging.db');
  const login = `port=${port + 1} user=copy password=own dbname=trial`;
  expect(await sql("select name, current_setting('shared_preload_libraries') from items", login)).toBe(
    'one|pg_stat_statements',
  );
});

test('the steps of the manual copy the data into a second database', async () => {
  const image = 'image: "pgvector/pgvector:pg17"';
  await deploy({
    'compose.yaml': `${compose}  next: { ${image}, environment: [POSTGRES_USER=shop, POSTGRES_PASSWORD=top] }
  copy: { ${image}, entrypoint: ["true"], environment: [PGUSER=shop, PGPASSWORD=top] }`,
  });
  const run = (line: string) => selfman(`run shop.copy -- '${line}' < /dev/null`);

  await selfman('apps stop shop');
  await run('pg_dumpall -h db --exclude-database=_selfman -f /tmp/all && psql -q -h next -f /tmp/all postgres');
  expect(await run('PGPASSWORD=other psql -At -h next -c "select name from items" orders clerk')).toBe('one\n');

  await selfman('apps start shop');
  await expectSoon('select name from items', 'one');
});

test('PG-13: the superuser reaches no file of its peer, and no other database by a link', async () => {
  const shell = (line: string) => sql(`copy (select) to program '${line}'`);
  const socket = (await bed.first.run('ls $PWD/a/stores/staging.db.*/sockets/.s.PGSQL.5432')).trim();

  await shell('test -d /var/lib/postgresql/data/base');
  await expect(shell(`test -e ${bed.first.home}`)).rejects.toThrow('exit code 1');
  await expect(shell('touch /selfman/settings/hba.conf')).rejects.toThrow('exit code 1');

  await shell(`ln -sf ${socket} /selfman/sockets/`);
  await expect(sql('select 1', 'user=copy password=own dbname=trial')).rejects.toThrow('connection to server');
});
