import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFiles } from '../fixtures/containers/projects.ts';
import { Registry } from '../fixtures/containers/registry.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { run } from '../fixtures/peers/processes.ts';
import { bedForTest } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { Load } from '../fixtures/testBed/load.ts';
import type { Mirror } from '../fixtures/testBed/mirror.ts';
import { addMsMax, serversForTest, serversMsMax } from '../fixtures/testBed/serversForTest.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';
import { deployLedger, expectNotesAt, failureOf } from './ledgerServers.ts';

const older = ['a', 'b', 'c'];
const newer = ['d', 'e', 'f'];
const keyFile = 'usr/share/postgresql-common/pgdg/apt.postgresql.org.asc';

const shop = `services:
  web: { image: busybox, ports: ['80'], volumes: [data:/data] }
  db: { image: 'pgvector/pgvector:pg17', environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: top } }
volumes: { data: {} }`;

/** Publishes the PostgreSQL of Debian 12 in the layout of PostgreSQL's own repository. Returns the key that signs it. */
async function publishPostgres({ folder }: Mirror): Promise<string> {
  const site = join(folder, 'pgdg');
  const script = `
    mkdir -p pool dists/trixie-pgdg/main/binary-amd64
    for name in postgresql-15 postgresql-client-15 libicu72 libllvm14 libldap-2.5-0; do cp ../bookworm/\${name}_* pool; done
    dpkg-scanpackages pool > dists/trixie-pgdg/main/binary-amd64/Packages

    cd dists/trixie-pgdg
    index=main/binary-amd64/Packages
    printf 'Codename: trixie-pgdg\\nDate: %s\\nSHA256:\\n %s %s %s\\n' "$(date -Ru)" "$(sha256sum < $index | cut -c -64)" "$(wc -c < $index)" $index > Release

    export GNUPGHOME=$(mktemp -d)
    gpg --batch --passphrase '' --quick-generate-key 'Test <test@example.org>' rsa3072
    gpg --clearsign --output InRelease Release
    gpg --armor --export > ../../key
    gpgconf --kill all
    rm -r "$GNUPGHOME"`;

  mkdirSync(site);
  await run('sh', ['-ec', script], commandMsMax, site);
  return readFileSync(join(site, 'key'), 'utf8');
}

test('a system of Debian 12 moves to Debian 13 with all kinds of data, and loses no write', {
  timeout: serversMsMax,
}, async () => {
  const bed = bedForTest({ machines: 6 });
  const registry = await new Registry(bed).start();
  await registry.push(await testImage('busybox'), 'busybox');
  await registry.push(await testImage('pgvector'), 'pgvector/pgvector:pg17');

  const { laptop, server, mirror, mirrorOptions } = await serversForTest(bed, [...older, ...newer], {
    older,
    hasVolumes: true,
  });
  const hub = `[[registry]]\nprefix = "docker.io"\nlocation = "${registry.address}"\ninsecure = true`;
  for (const name of [...older, ...newer])
    writeFiles(server(name).root, { 'etc/containers/registries.conf.d/hub.conf': hub });

  // Another package has brought this program, as Docker's does.
  await laptop.on(
    'a',
    'apt-get update; apt-get download runc; dpkg-deb --extract runc_* files; cp files/usr/sbin/runc /usr/bin',
  );
  await laptop.run(
    `selfman machine add --no-certificates ${older.map((name) => `root@${name}.example.org`).join(' ')} ${mirrorOptions}`,
    addMsMax,
  );
  expect(await laptop.on('a', 'apt-mark showmanual postgresql postgresql-15 runc')).toBe('postgresql-15\n');

  await deployLedger(laptop);
  writeFiles(join(laptop.home, 'shop'), { 'compose.yaml': shop });
  await laptop.run('selfman deploy ./shop', addMsMax);
  await laptop.run(`selfman exec shop.web sh -c 'echo kept > /data/file; sync'`);
  await laptop.run(`selfman exec shop.db psql -U shop -c "create table kept as select 'row' as name"`);
  await laptop.run('selfman status --wait', addMsMax);

  expect(await failureOf(laptop, 'selfman machine replace a root@b.example.org')).toContain('b is a member already');

  const refusal = await failureOf(laptop, `selfman machine replace a root@d.example.org ${mirrorOptions}`);
  expect(refusal).toMatch(/To hold ledger.db it needs postgresql-15, .* --pgdg.*\nNothing was changed on any machine/);
  expect(['opt/selfman', 'usr/bin/curl'].filter((path) => server('d').has(path))).toEqual([]);

  const key = await publishPostgres(mirror);
  const replace = (old: string, name: string) =>
    `selfman machine replace ${old} root@${name}.example.org --pgdg-mirror ${mirror.url}/pgdg ${mirrorOptions}`;
  expect(await failureOf(laptop, replace('a', 'd'))).toContain('is not signed');
  for (const name of newer) {
    await laptop.on(name, `dpkg-divert --no-rename --add /${keyFile}`);
    writeFiles(server(name).root, { [keyFile]: key });
  }

  const load = new Load({ clients: bed.clients, machines: [server('c'), server('d')] }, 'ledger', { isPatient: true });
  await laptop.run(replace('a', 'd'), addMsMax);
  expect(await laptop.run(replace('a', 'd'), addMsMax)).toContain('it is out of the system already');
  expect(server('a').has('etc/systemd/system/selfman-a.service')).toBe(false);

  await server('b').powerOff();
  await eventually(
    async () => expect(await laptop.run(`${replace('b', 'e')} --check`)).toContain('because it is dead'),
    180_000,
  );
  await laptop.run(replace('b', 'e'), addMsMax);

  expect(await laptop.run(replace('c', 'f'), addMsMax)).toContain(
    'The system runs on d, e, f, and survives now: 1 failure',
  );
  await server('c').powerOff();
  await load.untilMore();

  await expectNotesAt(laptop, server('f').address, await load.stop());
  expect(await laptop.run('selfman exec shop.web cat /data/file')).toBe('kept\n');
  expect(await laptop.run(`selfman exec shop.db psql -U shop -Atc 'table kept'`)).toBe('row\n');
  expect((await laptop.run('selfman machine list')).match(/Debian 13/g)).toHaveLength(3);
});
