import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { root } from '../fixtures/checkout.ts';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, writeFiles } from '../fixtures/containers/projects.ts';
import { bedForTest, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

const compose = `services:
  web: { image: busybox, ports: ['8080:80'], volumes: [files:/volume], stop_grace_period: 1s }
  db:
    image: pgvector/pgvector:pg17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: top }
    volumes: [data:/var/lib/postgresql/data]
`;
const fillVolume = `cd /volume && mkdir -m 750 private && echo note > private/note && ln -s private/note link
  head -c 30000000 /dev/urandom > large && chown -R 33:44 private && chown -h 7:8 link && chown 999:999 .
  mkdir many && for n in $(seq 5000); do echo $n > many/$n; done
  ln large same && echo > tool && chown 5:6 tool && chmod 4755 tool`;
const listVolume = 'cd /volume && find . | sort | xargs stat -c "%n %u %g %a %h" && md5sum large link';
const fillDatabase = `create role clerk login password 'other'; create extension vector;
  create table items as select n, md5(n::text) from generate_series(1, 100000) n; alter table items owner to clerk;
  alter database shop set work_mem = '7MB'; revoke temporary on database shop from public`;
const listDatabase = `select count(*), md5(string_agg(md5, '' order by n)) from items;
  select tableowner, rolpassword from pg_tables join pg_authid on rolname = tableowner where tablename = 'items';
  show work_mem; select has_database_privilege('clerk', 'shop', 'temporary')`;

/** The application `old` stands for the Docker host. */
function withoutDocker(line: string): string {
  return line
    .replace('docker compose stop web', 'selfman apps old')
    .replace('docker compose exec -T db', 'selfman exec old.db')
    .replace('docker run --rm -v shop_files:/volume:ro busybox', 'selfman exec --user root old.web');
}

test('the guide brings volumes and PostgreSQL over, with their owners', { timeout: testMsMax }, async () => {
  const bed = bedForTest({ machines: 1 });
  const { first } = bed;
  const asRoot = (app: string, line: string) =>
    first.selfman(`exec --user root ${app}.web sh -c ${shellWord(line)} < /dev/null`);
  const sql = (app: string, statement: string) =>
    first.selfman(`exec ${app}.db psql -XqAt -U shop -c ${shellWord(statement)} < /dev/null`);

  await startWithImages(bed, { busybox: 'busybox', 'pgvector/pgvector:pg17': 'pgvector' });
  await deployFiles(first, 'old', { 'compose.yaml': `${compose}    x-selfman: { store: false }` });
  expect(await asRoot('old', fillVolume)).toBe('');
  const files = await asRoot('old', listVolume);
  expect(files).toContain('./private/note 33 44');

  await eventually(() => sql('old', fillDatabase));
  writeFiles(first.home, { 'shop/compose.yaml': compose });

  const guide = readFileSync(join(root, 'docs/operate/moving-in.md'), 'utf8');
  for (const line of guide.match(/^(selfman|docker) .*/gm)!) {
    const input = line.includes('<') ? '' : '< /dev/null';
    await first.selfman(`${withoutDocker(line).replace(/^selfman /, '')} ${input}`, commandMsMax);
  }

  await eventually(async () => expect(await asRoot('shop', listVolume)).toBe(files));
  expect(await sql('shop', listDatabase)).toBe(await sql('old', listDatabase));
  expect(await sql('shop', listDatabase)).toMatch(/^100000\|.*\nclerk\|SCRAM/);

  // Without the member `.`, the volume keeps its owner and mode.
  await first.selfman("exec --user root old.web sh -c 'cd /volume && tar -cz private' < /dev/null > part.tgz");
  await first.selfman('files put shop.web - files < part.tgz');

  await expect(first.selfman('files put shop.web - shop_files < part.tgz')).rejects.toThrow('with "files"');

  await first.run('truncate --size 1000000 files.tgz');
  await expect(first.selfman('files put shop.web - files/again < files.tgz')).rejects.toThrow('tar has failed');
  expect(await asRoot('shop', listVolume)).toBe(files);
});
