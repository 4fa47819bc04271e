import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFailed, test } from 'vitest';
import { shellWord } from '../../src/foundation/base/index.ts';
import { sqlByAdminer } from '../fixtures/containers/adminer.ts';
import { testImage } from '../fixtures/containers/testImages.ts';
import { guestAddress, retried } from '../fixtures/guest/guest.ts';
import { guestMsMax } from '../fixtures/guest/guestForTests.ts';
import { GuestServer } from '../fixtures/guest/guestServer.ts';

const project = join(import.meta.dirname, '../containers/projects/adminer');
const domain = 'adminer.example.org';
const server = new GuestServer();

afterAll(() => server.remove(), guestMsMax);

function sql(query: string): Promise<string> {
  const options = `-sS --fail-with-body --max-time 60 --connect-to ::${guestAddress}: --cacert site.pem`;

  return sqlByAdminer(query, (path, ...words) =>
    server.host.run(`curl ${options} ${[...words, `https://${domain}/${path}`].map(shellWord).join(' ')}`),
  );
}

async function certify(): Promise<void> {
  const subject = `-subj /CN=${domain} -addext subjectAltName=DNS:${domain}`;
  await server.host.run(`openssl req -x509 -newkey rsa:2048 -nodes -days 90 ${subject} -keyout site.key -out site.pem`);

  await server.writeFiles('site', filesIn(server.host.home, ['site.key', 'site.pem']));
  await server.run(`selfman certificate set ${domain} --cert site/site.pem --key site/site.key`);
}

function filesIn(folder: string, names = readdirSync(folder)): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

test('Adminer with PostgreSQL 17 from its image serves HTTPS under systemd, also after a power loss', {
  timeout: guestMsMax,
}, async () => {
  onTestFailed(async () => console.error(await server.report()), guestMsMax);
  await server.install();
  await server.startRegistry();
  await server.pushImage(await testImage('adminer'), 'adminer');
  await server.pushImage(await testImage('pgvector'), 'pgvector/pgvector:pg17');

  await server.writeFiles('adminer', filesIn(project));
  expect(await server.run(`selfman deploy ./adminer --domain ${domain}`)).toContain('managed PostgreSQL 17');
  await certify();

  await retried(async () =>
    expect(await sql("insert into places values ('far', '[9,9]')")).toContain('1 row affected'),
  );
  expect(await sql("insert into places values ('near', '[1,2]')")).toContain('1 row affected');
  await server.powerOff();
  await server.powerOn();

  const nearest = "select name from places order by place <-> '[0,0]' limit 1";
  await retried(async () => expect(await sql(nearest)).toContain('<td>near'));
});
