import { execFileSync } from 'node:child_process';
import { mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { reportOf, runIn, writeFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually, untilCopiesFollow } from '../fixtures/testBed/dataChecks.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { startWriting } from '../fixtures/testBed/steadyWriter.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { OutsideServer } from './outsideServer.ts';
import { operationMsMax, outputOf, setPolicy, untilRehearsalsAreGone } from './updatedSystem.ts';

vi.setConfig({ testTimeout: 2 * operationMsMax });

const bed = bedForFile();
/** Each has about a kilobyte. */
const documents = sized({ small: 5_000, large: 1_900_000 });
let home = bed.first;
let registry: Registry;

/** The data folder of one peer is a file system whose size the test sets. */
const smallDisk = join(bed.machines[2].home, 'a');
const wholeSize = 'size=16g';

const schema = `create extension vector;
create role reader login password 'of the reader';
create table orders (id bigserial primary key, number int);
grant select on orders to reader;
create table documents (id serial primary key, body text, place vector(3));
create index on documents using hnsw (place vector_l2_ops) where id <= 1000;
select lo_from_bytea(77, 'large');
create database "other's db=1";
alter role all set lock_timeout = '77s';
alter system set work_mem = '9MB';`;

/** Each request to `web` commits an order. */
const page = `#!/bin/sh
read -r _ path _
number=\${path#/}
if [ -z "$number" ] || psql -qc "insert into orders (number) values ($number)" >&2; then status=200; else status=500; fi
while read -r line && [ \${#line} -gt 1 ]; do :; done
printf 'HTTP/1.0 %s x\\r\\nContent-Length: 0\\r\\n\\r\\n' $status`;
const server = `#!/usr/bin/perl
use IO::Socket::INET;
$SIG{TERM} = sub { exit };
$SIG{CHLD} = 'IGNORE';
my $port = IO::Socket::INET->new(LocalPort => 80, Listen => 9, ReuseAddr => 1);
while (1) {
  my $client = $port->accept or next;
  next if fork;
  $SIG{CHLD} = 'DEFAULT';
  open STDIN, '<&', $client;
  open STDOUT, '>&', $client;
  exec '/app/page';
}`;

function deploy(image, options = '', program = server) {
  const compose = `services:
  web:
    image: shop
    entrypoint: [/app/server]
    ports: ["80"]
    volumes: ["./app:/app:ro"]
    depends_on: [db]
    environment: { PGHOST: db, PGUSER: shop, PGPASSWORD: secret }
  db:
    image: ${image}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: secret }`;
  const files = { 'compose.yaml': compose, 'schema.sql': schema, 'app/page': page, 'app/server': program };
  writeFiles(join(home.home, 'shop'), files);

  return outputOf(home, `deploy ./shop ${options}`);
}

const sql = (text, login = '') => eventually(() => runIn(home, 'shop', 'web', `${login} psql -Atd shop -c "${text}"`));
const database = async () => (await home.data()).find(({ app, service }) => app === 'shop' && service === 'db');
const numbers = async () => (await sql('select number from orders')).split('\n').map(Number);
const upgradeAt = async (machine) =>
  JSON.parse(await machine.selfman('operations --all --json')).findLast(({ kind }) => kind === 'database-upgrade');

/** Returns the numbers of the orders that were acknowledged during `work`, if the database has each of them. */
async function whileOrdering(first, work) {
  const writer = startWriting((number) => home.request('shop', `/${first + number}`));
  await writer.untilMore();
  await work();
  await writer.untilMore();

  const acknowledged = (await writer.stop()).map((number) => first + number);
  console.log(`${acknowledged.length} orders. The longest pause between two: ${writer.longestGapMs()} ms`);
  expect(await numbers()).toEqual(expect.arrayContaining(acknowledged));
  return acknowledged;
}

beforeAll(async () => {
  mkdirSync(smallDisk, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', `${wholeSize},mode=700`, 'tmpfs', smallDisk]);

  registry = await startWithImages(bed, {
    shop: 'pgvector:15',
    'pgvector:15': 'pgvector:15',
    'pgvector:18': 'pgvector:18',
    'postgres:18': 'pgvector:none',
  });
  await setPolicy(bed, '');
  await deploy('pgvector:15');

  const rows = `select (select string_agg(md5(i::text || j), '') from generate_series(1, 32) j), array[i, 1, 2]::vector`;
  const insert = `insert into documents (body, place) ${rows} from generate_series(1, ${documents}) i`;
  await sql('select 1');
  await home.selfman(`run shop.web -- psql -d shop -c "${insert}" < /dev/null`, operationMsMax);

  await untilCopiesFollow(home, operationMsMax);

  // The backup may have fallen behind that load, and then begins again.
  await eventually(() => home.selfman('backups now', operationMsMax), operationMsMax);
  console.log(await sql("select pg_size_pretty(pg_database_size('shop'))"));
}, 3 * testMsMax);

afterAll(() => {
  execFileSync('umount', ['--lazy', smallDisk]);
});

test('a later version needs the option', async () => {
  expect(await deploy('pgvector:18')).toMatch(/^Failed.*unless you ask for 18: add --upgrade-postgres/s);
});

test('a missing extension is refused while the old version serves', async () => {
  await whileOrdering(0, async () => {
    const output = await deploy('postgres:18', '--upgrade-postgres');

    expect(output).toMatch(/^Failed.*Nothing was deployed.*PostgreSQL 18 lacks the extension vector/s);
    expect(output).not.toContain('Stopping');
  });

  await untilRehearsalsAreGone(home);
});

test('a table that its extension does not dump is refused', async () => {
  await sql('create table queue as select 1 as message; alter extension vector add table queue');

  expect(await deploy('pgvector:18', '--upgrade-postgres')).toMatch(
    /^Failed.*public.queue, which belongs to an extension/s,
  );
  await sql('alter extension vector drop table queue');
});

test('too little room is refused while the old version serves', async () => {
  await untilRehearsalsAreGone(home);

  const { blocks, bfree, bsize } = statfsSync(smallDisk);
  execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + 1_400 * 2 ** 20}`, smallDisk]);
  onTestFinished(() => {
    execFileSync('mount', ['-o', `remount,${wholeSize}`, smallDisk]);
  });

  await whileOrdering(50_000, async () => {
    const output = await deploy('pgvector:18', '--upgrade-postgres');

    expect(output).toMatch(/^Failed.*Nothing was deployed.*the disk of c\b/s);
    expect(output).not.toContain('Stopping');
  });
});

test('a release that fails only in production takes the upgrade back', async () => {
  const outside = await OutsideServer.start(bed);
  const failure = `exit system('psql -c "drop table documents"') + 1 if IO::Socket::INET->new(PeerAddr => '${outside.host}:${outside.mailPort}', Timeout => 3);`;

  await whileOrdering(70_000, async () => {
    const output = await deploy(
      'pgvector:18',
      '--upgrade-postgres',
      server.replace('my $port', () => `${failure}\nmy $port`),
    );

    expect(output).toMatch(/^Failed.*The rehearsal has passed.*v2 was taken back.*The data is back/s);
  });

  expect(await sql('show server_version')).toMatch(/^15/);
  expect(await sql('select count(*) from documents')).toBe(String(documents));
  await untilCopiesFollow(home, operationMsMax);
  await home.selfman('backups now', operationMsMax);
});

let beforeUpgrade: string;

test('PG-20: 15 becomes 18 while a client writes, also if the peer that copies it dies', async () => {
  await sql('insert into orders (number) values (-1)');

  // The image of `web` has a volume, whose backups limit the times.
  await home.selfman('backups now', operationMsMax);
  beforeUpgrade = new Date().toISOString();
  await pause(1_000);

  let victim: Machine;
  await whileOrdering(100_000, async () => {
    const upgrade = deploy('pgvector:18', '--upgrade-postgres');
    const restore = await eventually(async () => {
      const found = (await database()).restore;
      expect(found.state).toBe('running');
      return found;
    }, operationMsMax);

    victim = bed.machine(restore.peer);
    home = bed.machines.find((machine) => machine !== victim);
    await victim.powerOff();
    await upgrade;

    expect(await outputOf(home, `operations follow ${(await upgradeAt(home)).id}`)).toMatch(
      /db runs PostgreSQL 18.*The new version has its first backup, and its other copies follow/s,
    );
    await eventually(async () => expect((await reportOf(home, 'shop')).release).toBeGreaterThan(1));
  });

  await victim.powerOn();
  expect(await sql('show server_version')).toMatch(/^18/);
  expect(await sql('select count(*) from documents')).toBe(String(documents));
  expect(await sql("select id from documents where id <= 1000 order by place <-> '[7,1,2]' limit 1")).toBe('7');
  expect(await sql("select encode(lo_get(77), 'escape'), current_setting('work_mem')")).toBe('large|9MB');
  expect(await sql('show lock_timeout')).toBe('77s');
  expect(await sql("select count(*) from pg_database where datname like 'other_s db=1'")).toBe('1');
  expect(await sql('select count(*) > 0 from orders', "PGUSER=reader PGPASSWORD='of the reader'")).toBe('t');

  await untilCopiesFollow(home, operationMsMax);
  await untilRehearsalsAreGone(home);
});

test('a time before the upgrade can be restored, and that can be undone', async () => {
  const later = await numbers();

  const output = await outputOf(home, `apps restore shop --at ${beforeUpgrade}`);
  expect(await sql('show server_version')).toMatch(/^15/);
  expect((await numbers()).at(-1)).toBe(-1);

  await eventually(async () => expect((await database()).state).toBe('ok'), commandMsMax);
  await outputOf(home, /To undo this restore: selfman (.*)/.exec(output)[1]);
  expect(await sql('show server_version')).toMatch(/^18/);
  expect(await numbers()).toEqual(later);
});

test('an update to an image without the extension is rejected', async () => {
  await registry.pushWith(await testImage('pgvector:none'), 'pgvector:18', {});
  expect(await outputOf(home, 'updates apply shop.db')).toMatch(/^Failed.*db no longer has the extension vector/s);

  await registry.push(await testImage('pgvector:18'), 'pgvector:18');
});

test('a rollback leaves the database at 18, says so, and can be rehearsed', async () => {
  expect(await outputOf(home, 'rollback shop --to 1')).toMatch(/db stays PostgreSQL 18.*v1 is live/s);
  expect(await outputOf(home, 'updates check shop')).toContain('db runs PostgreSQL 18, which v1 does not name');

  await untilCopiesFollow(home, operationMsMax);
  await home.selfman('backups now', operationMsMax);
  expect(await deploy('pgvector:18', '--rehearse')).toContain('The rehearsal has passed');
});
