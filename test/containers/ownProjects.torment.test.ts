/** Five applications of others, each from its unchanged Compose file, on peers without PostgreSQL. */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import { newAuthority } from '../../src/foundation/security/index.ts';
import { sqlByAdminer } from '../fixtures/containers/adminer.ts';
import { recoverFromTotalLoss, setUpBackups, startWithImages } from '../fixtures/containers/containerBed.ts';
import { certify, form, visit } from '../fixtures/containers/https.ts';
import { deployFiles, runIn, writeFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import { commandMsMax } from '../fixtures/testBed/terminal.ts';

vi.setConfig({ testTimeout: testMsMax });

/** `write` adds a word to the data of the application, and `read` returns a text that must have it. */
interface Job {
  write(machine: Machine, word: string): Promise<unknown>;
  read(machine: Machine, word: string): Promise<string>;
}

const images = ['adminer', 'caddy', 'dokuwiki', 'nginx', 'powerdns', 'prometheus', 'radicale'];
const jobs: Job[] = [];
const bed = bedForFile();
let registry: Registry;

async function deploy(app: string): Promise<void> {
  cpSync(join(import.meta.dirname, 'projects', app), join(bed.first.home, app), { recursive: true });
  console.log(await bed.first.selfman(`deploy ./${app} --domain ${app}.example.org`, 2 * commandMsMax));

  await certify(bed, `${app}.example.org`);
}

async function add(job: Job): Promise<void> {
  await eventually(() => job.write(bed.first, 'first'));

  // The other peers read a new certificate within 5 s.
  for (const machine of bed.machines)
    expect(await eventually(() => job.read(machine, 'first'), 20_000)).toContain('first');

  jobs.push(job);
}

async function expectWords(machine: Machine, words: readonly string[]): Promise<void> {
  for (const { read } of jobs)
    for (const word of words)
      await eventually(async () => expect(await read(machine, word)).toContain(word), commandMsMax);
}

beforeAll(async () => {
  for (const machine of bed.machines) {
    machine.variables = { SELFMAN_POSTGRES_PATH: '/nowhere' };
    machine.ingressPorts = [80, 443];
    admitPort(machine.namespace, 53, 'udp');
  }

  const named = Object.fromEntries(images.map((name) => [name, name]));
  registry = await startWithImages(bed, { ...named, 'pgvector/pgvector:pg17': 'pgvector' });
}, 2 * testMsMax);

test('nginx gets its requests although it speaks only HTTPS', async () => {
  const { key, certificate } = newAuthority(Date.now());
  const site =
    'server { listen 9443 ssl; ssl_certificate /both; ssl_certificate_key /both; return 200 over-$$scheme; }';
  const configs = [
    { source: 'site', target: '/etc/nginx/conf.d/site.conf' },
    { source: 'both', target: '/both' },
  ];
  const project = {
    services: { web: { image: 'nginx', configs } },
    configs: { site: { content: site }, both: { content: `${key}\n${certificate}` } },
  };

  await deployFiles(
    bed.first,
    'secure',
    { 'compose.yaml': JSON.stringify(project) },
    '--domain secure.example.org:9443',
  );
  for (const machine of bed.machines)
    await eventually(async () => expect(await machine.request('secure', '/')).toBe('over-https'));
});

test('Radicale keeps calendars behind its own Caddy, which has its own certificate', async () => {
  await deploy('radicale');
  const authority = await runIn(bed.first, 'radicale', 'caddy', 'cat /data/caddy/pki/authorities/local/root.crt');
  writeFiles(bed.clients.home, { 'radicale.example.org.pem': authority });

  const dav = (machine, word, ...words) =>
    visit(machine, `https://radicale.example.org/owner/${word}/`, '-u', 'owner:x', ...words);
  const calendar = (word) =>
    `BEGIN:VCALENDAR\nVERSION:2.0\nBEGIN:VEVENT\nUID:${word}\nDTSTART:20300101T100000Z\nEND:VEVENT\nEND:VCALENDAR\n`;

  await add({ write: (machine, word) => dav(machine, word, '-X', 'PUT', '--data-binary', calendar(word)), read: dav });
  expect(await visit(bed.first, 'http://radicale.example.org/', '--location')).toContain('Radicale');
});

test('Adminer searches vectors in PostgreSQL 17, as a role of the init script', async () => {
  await deploy('adminer');

  const sql = (machine, query) =>
    sqlByAdminer(query, (path, ...words) => visit(machine, `https://adminer.example.org/${path}`, ...words));

  await add({
    write: async (machine, word) =>
      expect(await sql(machine, `insert into places values ('${word}', '[1,2]')`)).toContain('1 row affected'),
    read: async (machine) =>
      String((await sql(machine, "select name from places order by place <-> '[0,0]'")).match(/<td>\w+/g)),
  });
});

test('DokuWiki keeps pages behind an nginx with a resolver', async () => {
  await deploy('dokuwiki');
  const wiki = (machine, fields) => visit(machine, 'https://dokuwiki.example.org/doku.php', ...form(fields));

  await add({
    write: (machine, word) => wiki(machine, { id: word, do: 'save', wikitext: word }),
    read: (machine, word) => wiki(machine, { id: word, do: 'export_raw' }),
  });
});

test('PowerDNS takes zones with its generated key, and answers by UDP', async () => {
  await deploy('powerdns');
  const key = JSON.parse(await bed.first.selfman('secrets generated powerdns --json')).SERVICE_PASSWORD_API;
  const zones = (machine, ...words) =>
    visit(machine, 'https://powerdns.example.org/api/v1/servers/localhost/zones', '-H', `X-API-Key: ${key}`, ...words);

  await add({
    write: (machine, word) =>
      zones(
        machine,
        '--json',
        JSON.stringify({ name: `${word}.example.org.`, kind: 'Native', nameservers: [`${word}.example.org.`] }),
      ),
    async read(machine, word) {
      expect(await zones(machine)).toContain(word);
      return (await bed.clients.run(`busybox nslookup -type=ns ${word}.example.org ${machine.host}`)).split(
        'nameserver = ',
      )[1];
    },
  });
});

test('Prometheus keeps its samples', async () => {
  await deploy('prometheus');
  const query = (machine, text) =>
    visit(machine, 'https://prometheus.example.org/api/v1/query', ...form({ query: text }));
  const times = new Map();

  await add({
    async write(machine, word) {
      const { data } = JSON.parse(await query(machine, 'timestamp(up offset 5s) and up == 1'));
      times.set(word, Number(data.result[0].value[1]));
    },
    read: (machine, word) =>
      query(machine, `label_replace(count_over_time(up[1s] @ ${times.get(word) + 0.5}), "word", "${word}", "", "")`),
  });
});

test('they survive the loss of each machine, and then of all', async () => {
  registry.stop();
  const words = ['first'];

  for (const lost of bed.machines) {
    const survivor = bed.machines.find((one) => one !== lost);
    words.push(`before${lost.name}`);
    for (const { write } of jobs) await eventually(() => write(survivor, words.at(-1)));

    // DokuWiki and Prometheus do not sync their files.
    await pause(3_000);
    await bed.first.selfman('status --wait', commandMsMax);
    await lost.powerOff();
    await expectWords(survivor, words);
    await lost.powerOn();
  }

  await bed.first.selfman('status --wait', commandMsMax);
  await setUpBackups(bed);
  await bed.first.selfman('backups now', 2 * commandMsMax);
  await recoverFromTotalLoss(bed);
  await expectWords(bed.first, words);
  expect(jobs).toHaveLength(5);
});
