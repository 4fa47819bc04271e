import { beforeAll, expect, test, vi } from 'vitest';
import { startWithImages } from '../fixtures/containers/containerBed.ts';
import { certify, visit } from '../fixtures/containers/https.ts';
import { deployFiles, reportOf, runIn, shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { admitPort } from '../fixtures/testBed/firewall.ts';

vi.setConfig({ testTimeout: testMsMax });

const echo = '$$s = IO::Socket::INET->new(LocalPort => 53, Proto => udp); $$s->send(uc) while $$s->recv($$_, 99)';

const bed = bedForFile({ machines: 1 });
let registry: Registry;

const selfman = (words: string) => bed.first.selfman(words);
const deploy = (app: string, services: string, options = '') =>
  deployFiles(bed.first, app, { 'compose.yaml': `services:\n  ${services}\n` }, options);
const shellAt = async (site: string, line: string, ...words: string[]) =>
  (await visit(bed.first, `${site}/cgi-bin/sh`, '--data', line, ...words)).trim();

beforeAll(async () => {
  bed.first.ingressPorts = [80, 443];
  registry = await startWithImages(bed, { busybox: 'busybox', debian: 'debian' }, [3200]);
}, testMsMax);

test('services find each other by DNS and exchange datagrams, and an internal one has no way out', async () => {
  await deploy(
    'net',
    `web: { image: busybox, ports: ["80"], networks: [default, inner] }
  echo: { image: debian, command: [perl, -MIO::Socket, -e, "${echo}"], init: true, networks: [inner] }
  client: { image: debian, command: [sleep, 1h], init: true, networks: [inner] }
networks: { inner: { internal: true } }`,
  );
  const ask = (address: string) =>
    runIn(bed.first, 'net', 'client', `bash -ec 'exec 3<> /dev/${address}; echo tide >&3; timeout 3 head -n 1 <&3'`);

  expect(await shellOf(bed.first, 'net', 'nslookup -type=a echo 127.0.0.11')).toMatch(/echo\s+Address: 172\.29\./);
  await eventually(async () => expect(await ask('udp/echo/53')).toBe('TIDE'), 30_000);

  expect(await shellOf(bed.first, 'net', `wget -qO- http://${registry.address}/v2/`)).toBe('{}');
  expect(await ask('tcp/web/80')).toContain('Bad Request');
  await expect(ask(`tcp/${registry.address.replace(':', '/')}`)).rejects.toThrow('unreachable');
});

test('a published HTTP port has the headers and the log of the ingress', async () => {
  await deploy('open', 'web: { image: busybox, ports: ["3200:80"] }');

  const seen = await shellAt(
    'http://example.org:3200',
    'echo $HTTP_X_FORWARDED_FOR',
    '-H',
    'X-Forwarded-For: 203.0.113.99',
  );
  expect(seen).toBe(bed.network.hubAddress);
  await eventually(async () => expect(await selfman('logs open.requests')).toContain('/cgi-bin/sh'));
});

test('a domain and generated values stay through releases, a rollback and a removal', async () => {
  const file = (word: string) =>
    `web: { image: busybox, environment: [SERVICE_URL_WEB_80, "SEEN=$SERVICE_URL_WEB $SERVICE_PASSWORD_A ${word}"] }`;
  const seen = () => shellAt('https://shop.example.org', 'echo $SEEN');

  await deploy('shop', file('one'), '--domain shop.example.org');
  await certify(bed, 'shop.example.org');
  const { SERVICE_PASSWORD_A } = JSON.parse(await selfman('secrets generated shop --json'));
  const expectWord = (word: string) =>
    eventually(async () => expect(await seen()).toBe(`https://shop.example.org ${SERVICE_PASSWORD_A} ${word}`), 20_000);

  await deploy('shop', file('two'));
  await expectWord('two');

  await selfman('rollback shop');
  await expectWord('one');

  expect(await selfman('apps remove shop')).toContain('selfman apps restore shop');
  await deploy('shop', file('three'), '--domain shop.example.org');
  await expectWord('three');
});

test('the domain of the policy names a public service, and none that is bound to loopback', async () => {
  writeFiles(bed.first.home, { 'policy.yaml': 'domain: apps.example.org\n' });
  await selfman('policy set policy.yaml');

  expect(await deploy('named', 'web: { image: busybox, ports: ["80"] }')).toContain('named.apps.example.org');
  expect(await visit(bed.first, 'http://named.apps.example.org/')).toBe('hello\n');

  await deploy('local', 'web: { image: busybox, ports: ["127.0.0.1:8000:80"] }');
  await expect(visit(bed.first, 'http://local.apps.example.org/')).rejects.toThrow('404');
});

test('a release that breaks a path is taken back, unless it may have migrated data', async () => {
  const release = (app: string, status: number, more = '') =>
    deployFiles(bed.first, app, {
      'compose.yaml': `services:\n  web: { build: ., ports: ["80"], ${more} }\n`,
      Dockerfile: 'FROM busybox\nCOPY items /www/cgi-bin/',
      items: `#!/bin/sh\nprintf 'Status: ${status} X\\r\\n\\r\\nitems'`,
    });
  const items = (app: string) => bed.first.request(app, '/cgi-bin/items').catch(() => 'failed');

  for (const [app, more] of [
    ['stored', 'volumes: [/data]'],
    ['plain', ''],
  ]) {
    await release(app, 200, more);
    expect(await items(app)).toBe('items');
    expect(await release(app, 500, more)).toContain(more ? 'v2 has no canary' : 'v2 is live');
  }

  await eventually(async () => expect([await items('stored'), await items('plain')]).toEqual(['failed', 'items']));
  expect((await reportOf(bed.first, 'stored')).release).toBe(2);

  const status = await selfman('status || true');
  expect(status).toContain('v2 of plain was rolled back: GET /cgi-bin/items fails');
  expect(status).toContain('the new version of web may have migrated data');
});

test('a dependant waits until a healthy service listens', async () => {
  await deploy(
    'ordered',
    `db: { image: busybox, entrypoint: [sh, -c, "sleep 8; exec serve"], healthcheck: { test: "true" } }
  web:
    image: busybox
    command: [sh, -c, "wget -qO /tmp/seen http://db/; exec serve"]
    ports: ["80"]
    depends_on: { db: { condition: service_healthy } }`,
  );

  expect(await shellOf(bed.first, 'ordered', 'cat /tmp/seen')).toBe('hello');
});

test('a published UDP port replies from the address of the request, also from a new one', async () => {
  const floating = bed.first.address.replace(/\d+$/, '200');
  admitPort(bed.first.namespace, 5300, 'udp');
  await deploy(
    'echo',
    `echo: { image: debian, command: [perl, -MIO::Socket, -e, "${echo}"], init: true, ports: ["5300:53/udp"] }`,
  );
  await bed.first.run(`ip address add ${floating}/32 dev eth0`);

  for (const address of [bed.first.address, floating]) {
    const ask = `bash -ec 'exec 3<> /dev/udp/${address}/5300; echo tide >&3; timeout 3 head -n 1 <&3'`;
    await eventually(async () => expect(await bed.clients.run(ask)).toBe('TIDE\n'), 30_000);
  }
});

test('a release that redirects its domain to itself fails, and one that redirects elsewhere does not', async () => {
  const release = (location: string) =>
    deployFiles(bed.first, 'loop', {
      'compose.yaml': `services:
  web: { build: ., ports: ["80"], x-selfman: { domains: [loop.example.org], check: /cgi-bin/page, start_timeout: 10s } }`,
      Dockerfile: 'FROM busybox\nCOPY page /www/cgi-bin/',
      page: `#!/bin/sh\nprintf 'Status: 308 X\\r\\nLocation: ${location}\\r\\n\\r\\n'`,
    });

  await release('/login');
  await expect(release('https://loop.example.org/cgi-bin/page')).rejects.toThrow('redirects /cgi-bin/page to itself');
});

test('a health check runs in the shell of its image', async () => {
  const check = 'healthcheck: { test: "[[ -d / ]]" }, x-selfman: { start_timeout: 20s }';

  expect(await deploy('bash', `worker: { image: debian, command: [sleep, 1h], init: true, ${check} }`)).toContain(
    'is live',
  );
});

test('the reason of a failed health check has no secret', async () => {
  const check = 'healthcheck: { test: "echo Error: $$KEY is wrong >&2; false" }, x-selfman: { start_timeout: 10s }';
  writeFiles(bed.first.home, { key: 'not-for-readers' });
  await selfman('secrets set leaky KEY < key');

  await expect(
    deploy('leaky', `worker: { image: busybox, environment: [KEY], stop_grace_period: 1s, ${check} }`),
  ).rejects.toThrow('Error: *** is wrong');
  expect(JSON.stringify(await reportOf(bed.first, 'leaky'))).not.toContain('not-for-readers');
});

test('a container in maintenance keeps getting its requests', async () => {
  const page = `#!/bin/sh\n[ ! -e /tmp/maintenance ] || printf 'Status: 503 X\\r\\nRetry-After: 120\\r\\n'\nprintf 'A: b\\r\\n\\r\\n'`;
  await deployFiles(bed.first, 'updating', {
    'compose.yaml': 'services:\n  web: { build: ., ports: ["80"] }',
    Dockerfile: 'FROM busybox\nRUN rm /www/index.html\nCOPY page /www/cgi-bin/index.cgi',
    page,
  });

  await shellOf(bed.first, 'updating', 'touch /tmp/maintenance');
  await expect(bed.first.request('updating', '/')).rejects.toThrow('503');
  await pause(15_000);

  expect((await reportOf(bed.first, 'updating')).instances).toMatchObject([{ state: 'ready', restarts: 0 }]);
  expect(await shellOf(bed.first, 'updating', 'ls /tmp')).toBe('maintenance');
});

test('with the registry switched off, a changed variable is deployed only with the stored images', async () => {
  const release = (word: string, options = '') =>
    deployFiles(
      bed.first,
      'offline',
      {
        'compose.yaml': `services:\n  web: { image: busybox, ports: ["80"], environment: [WORD=${word}] }\n  built: { build: . }\n`,
        Dockerfile: 'FROM busybox\nRUN touch /made',
      },
      options,
    );

  await release('one');
  registry.stop();

  await expect(release('two')).rejects.toThrow('--stored-images');
  expect(await release('two', '--stored-images')).toContain('busybox stays as it was last pulled');
  expect(await shellOf(bed.first, 'offline', 'echo $WORD')).toBe('two');
});
