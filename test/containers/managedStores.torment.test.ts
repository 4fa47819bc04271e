import { beforeAll, expect, test } from 'vitest';
import { setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, runIn } from '../fixtures/containers/projects.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const compose = `
services:
  app:
    image: clients
    command: sleep infinity
    stop_grace_period: 0s
    environment: { PGHOST: my_db, PGUSER: forge, PGDATABASE: forge_data, PGPASSWORD: $PASSWORD }
    depends_on: { my_db: { condition: service_healthy } }
  my_db:
    image: postgres:15
    environment: { POSTGRES_USER: forge, POSTGRES_DB: forge_data, POSTGRES_PASSWORD: $PASSWORD }
    volumes: [data:/var/lib/postgresql/data]
    ports: ["5432:5432"]
  plain:
    image: postgres:15-alpine
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
  open:
    image: redis:7-alpine
  guarded:
    image: valkey/valkey:8
    command: valkey-server --appendonly yes --requirepass $PASSWORD
`;

const bed = bedForFile({ machines: 1 });
let output: string;

const deploy = (text: string) =>
  deployFiles(bed.first, 'shop', { 'compose.yaml': text, '.env': "PASSWORD='pä$$word'" });
const run = (line: string) => runIn(bed.first, 'shop', 'app', `(${line}) 2>&1; true`);

beforeAll(async () => {
  await startWithImages(bed, { clients: 'clients' });
  output = await deploy(compose);
}, testMsMax);

test('deploy prints each replacement, and no password', () => {
  expect(output.match(/^\S+(?= is replaced)/gm)).toEqual(['my-db', 'plain', 'open', 'guarded']);
  expect(output).not.toContain('pä');
});

test('PostgreSQL has the user, the password and the database of the file', async () => {
  expect(await run('pg_isready -q && psql -Atc "select current_user, current_database()"')).toBe('forge|forge_data');
  expect(await run('createdb second && PGSSLMODE=disable psql second -Atc "select 1"')).toBe('1');
  expect(await run('PGPASSWORD=other psql -c ""')).toContain('password authentication failed');
  expect(await run('psql -U _selfman -c ""')).toContain('password authentication failed');
  expect(await run('timeout -s INT 3 psql -c "select pg_sleep(60)"')).toContain('canceling statement');
});

test('the default user fills the default database without a password', async () => {
  const statements = 'create extension citext; create table t (a citext); select current_user, current_database()';
  expect(await run(`PGPASSWORD= psql -wqAt -h plain -U postgres postgres -c "${statements}"`)).toBe(
    'postgres|postgres',
  );
});

test('Redis has the password of the file or none, and a connection stays in its store', async () => {
  const session = (host: string, lines: string) =>
    run(`printf "${lines}" | redis-cli -h ${host} | grep . | cut -d" " -f1 | xargs`);

  expect(await session('open', 'SET a 1\nSELECT 2\nSET a 2\nRESET\nGET a\nAUTH default any\nGET a\nAUTH x')).toBe(
    'OK OK OK RESET 1 OK 1 ERR',
  );
  expect(await session('guarded', 'GET a\nAUTH x\nAUTH $PGPASSWORD\nEXISTS a\nRESET\nGET a')).toBe(
    'NOAUTH WRONGPASS OK 0 RESET NOAUTH',
  );
  expect(await run('REDISCLI_AUTH=$PGPASSWORD redis-cli -3 -h guarded -n 1 incr n')).toBe('1');
});

test('a change of the file never leads to an empty store', async () => {
  await run('psql -c "create table kept as select 7"');

  await expect(deploy(compose.replace('postgres:15\n', 'postgres:16\n'))).rejects.toThrow('keeps its version');
  await expect(deploy(compose.replace('--appendonly yes', '--maxmemory 1gb'))).rejects.toThrow('begins empty');

  await deploy(compose.replaceAll('forge', 'other'));
  expect(await run('psql -Atc "table kept"')).toBe('7');
});

test(
  'a backup is restored, also into a database with other names',
  async () => {
    await deploy(
      `${compose}  copy: { image: postgres:15, environment: [POSTGRES_USER=copy, POSTGRES_PASSWORD=$PASSWORD] }`,
    );
    await run('psql -c "create table saved as select 8"');
    await setUpBackups(bed);
    await bed.first.selfman('backups now', commandMsMax);

    const time = new Date().toISOString();
    await bed.first.selfman(`restore --database shop.plain --at ${time}`, commandMsMax);
    await bed.first.selfman(`restore --database shop.my-db --at ${time} --as shop.copy`, commandMsMax);
    expect(await run('psql -h copy -U copy copy -Atc "select *, current_user from saved"')).toBe('8|copy');
  },
  testMsMax,
);
