import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { publicPortsOf } from '../../apps/hosting/service/index.ts';
import { chosenAppIn, withNames } from './chosenApp.ts';

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'selfman-environment-')), 'shop');
  mkdirSync(folder);
});
afterEach(() => rmSync(dirname(folder), { recursive: true }));

async function read(files, flags, baseDomain?: string) {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const host = {
    shell: {},
    setupOf: async () => ({ secrets: [], remembered: { followsHints: true }, baseDomain, takesSecrets: true }),
  };
  return withNames(await chosenAppIn(folder, flags, host), flags, host);
}

const addressesOf = ({ file }) =>
  file.services.map((one) =>
    [one.name, one.path, ...one.domains, ...publicPortsOf(one).map(({ published }) => published)].join(' '),
  );

const appFile = `services:
  web: { command: a, domains: [shop.example.org], instances: 3, environment: { A: one, B: two } }
  admin: { command: b, domains: [admin.example.org] }
  mqtt: { command: c, protocol: tcp, tcp: [1883] }`;

test('ENV-1: an overlay of selfman.yaml is merged, and only its own domains and ports count', async () => {
  const plain = await read({ 'selfman.yaml': appFile }, { env: 'staging' });
  expect([plain.name, ...addressesOf(plain)]).toEqual(['shop-staging', 'web /', 'admin ', 'mqtt ']);
  expect(plain.notes[0]).toContain('there is no selfman.staging.yaml');

  expect(addressesOf(await read({}, { env: 'staging' }, 'example.org')).slice(0, 2)).toEqual([
    'web / shop-staging.example.org',
    'admin / admin-shop-staging.example.org',
  ]);

  const overlay = `services:
  web: { instances: 1, domains: [pr.example.org], environment: { B: three } }
  mqtt: { tcp: [11883] }`;
  const merged = await read({ 'selfman.pr.yaml': overlay }, { env: 'pr-12' });
  expect([merged.name, ...addressesOf(merged)]).toEqual([
    'shop-pr-12',
    'web / pr.example.org',
    'admin /',
    'mqtt  11883',
  ]);
  expect(merged.file.services[0]).toMatchObject({
    command: 'a',
    instances: { max: 1 },
    environment: { A: 'one', B: 'three' },
  });
});

test.each([
  ['services:\n  web:\n    instances: many', /selfman\.staging\.yaml:3.*instances/],
  ['services:\n  web: { comand: x }', /selfman\.staging\.yaml:2.*Did you mean command/],
  ['services: [', /selfman\.staging\.yaml:1/],
  ['- web', /selfman\.staging\.yaml:1.*Expected a group/],
])('a problem of an overlay is reported in that file: %j', async (overlay, message) => {
  await expect(read({ 'selfman.yaml': appFile, 'selfman.staging.yaml': overlay }, { env: 'staging' })).rejects.toThrow(
    message,
  );
});

const compose = `services:
  web:
    image: a
    ports: ['8080:80', '2222:22', '5353:5353/udp']
    environment: { KEY: $KEY, URL: $SERVICE_URL_WEB }
    volumes: ['.:/project:ro']
    x-selfman: { domains: [shop.example.org] }
  docs:
    image: b
    labels: ['traefik.http.routers.docs.rule=Host(\`docs.example.org\`)']
`;

test('ENV-1: a Compose project inherits no domain, no port and no value of .env', async () => {
  const app = await read({ 'compose.yaml': compose, '.env': 'KEY=production' }, { env: 'staging' }, 'example.org');

  expect(addressesOf(app)).toEqual(['web / shop-staging.example.org', 'docs / docs-shop-staging.example.org']);
  expect(JSON.stringify([app.values, app.file])).not.toMatch(/production|shop\.example/);
  expect(app.notes.join()).toContain('Put it in .env.staging, or run selfman secrets set shop-staging KEY');

  const overlay = "services: { web: { ports: ['2223:22'], x-selfman: { domains: [test.shop.example.org] } } }";
  const own = await read({ 'compose.staging.yaml': overlay, '.env.staging': 'KEY=staging' }, { env: 'staging' });
  expect(addressesOf(own)).toEqual(['web / test.shop.example.org 2223', 'docs ']);
  expect(Object.values(own.values)).toContain('staging');
  expect(addressesOf(await read({}, {}))[0]).toBe('web / shop.example.org 8080 2222 5353');
});

test('ENV-1: files with secrets are neither read nor sent', async () => {
  const text = `services: { web: { image: a, env_file: web.env, secrets: [key], volumes: ['.:/project:ro'] } }
secrets: { key: { file: key.txt } }`;
  const files = { 'compose.yaml': text, 'web.env': 'A=production', 'key.txt': 'production' };
  await expect(read(files, { env: 'staging' })).rejects.toThrow(/Create (web\.env|key\.txt)\.staging/);

  const app = await read({ 'web.env.staging': 'A=one', 'key.txt.staging': 'two' }, { env: 'staging' });
  expect(Object.values(app.values)).toEqual(expect.arrayContaining(['one', 'two']));
  expect(JSON.stringify(app.values)).not.toContain('production');
  expect(app.files).toEqual(['compose.yaml']);
});

test('ENV-1: a build gets no secret of production', async () => {
  const text = `services: { web: { build: { context: ., secrets: [key, token] } } }
secrets: { key: { file: key.txt }, token: { environment: TOKEN } }`;
  const files = {
    'compose.yaml': text,
    Dockerfile: 'FROM scratch',
    '.env': 'TOKEN=production',
    'key.txt': 'production',
  };
  await expect(read(files, { env: 'pr-1' })).rejects.toThrow(/Create key\.txt\.pr-1.*TOKEN has no value/s);

  const app = await read({ '.env.pr': 'TOKEN=one', 'key.txt.pr': 'two' }, { env: 'pr-1' });
  expect(Object.values(app.values)).toEqual(expect.arrayContaining(['one', 'two']));
  expect(JSON.stringify(app)).not.toContain('production');
  expect(app.files).toEqual(['Dockerfile', 'compose.yaml']);
});

test('ENV-1: files that the overlay replaces, and those of other environments, stay out of a build', async () => {
  execFileSync('git', ['init', '-q'], { cwd: folder });
  const files = {
    'compose.yaml': `services: { web: { build: ., env_file: web.env, secrets: [key] } }
secrets: { key: { file: key.txt } }`,
    'compose.pr.yaml': `services: { web: { env_file: !override [other.txt] } }
secrets: { key: { file: other.txt } }`,
    Dockerfile: 'FROM scratch',
    '.gitignore': 'web.env.staging',
    ...Object.fromEntries(['key.txt', 'other.txt', 'web.env', 'web.env.staging', 'web.env.ts'].map((one) => [one, ''])),
  };

  const app = await read(files, { env: 'pr-1' });
  expect(app.files).toEqual(['.gitignore', 'Dockerfile', 'compose.pr.yaml', 'compose.yaml', 'web.env.ts']);
});

test('ENV-1: a port of the overlay at loopback, or for UDP, publishes no inherited one', async () => {
  const overlay = "services: { web: { ports: ['127.0.0.1:2222:22', '8080:80/udp'] } }";
  const { file } = await read({ 'compose.yaml': compose, 'compose.pr.yaml': overlay }, { env: 'pr' });

  expect(publicPortsOf(file.services[0])).toEqual([{ published: 8080, target: 80, protocol: 'udp' }]);
});

test('a port that an environment does not inherit does not bypass its password', async () => {
  const overlay = 'services: { web: { x-selfman: { basic_auth: { bob: { secret: BOB } } } } }';
  const { file } = await read({ 'compose.yaml': compose, 'compose.pr.yaml': overlay }, { env: 'pr' });
  expect(file.services[0].basicAuth).toHaveLength(1);

  const published = overlay.replace('x-selfman', "ports: ['8081:80'], x-selfman");
  await expect(read({ 'compose.pr.yaml': published }, { env: 'pr' })).rejects.toThrow('8081 of web would bypass');
});

test('ENV-1: a mounted .env is that of the environment', async () => {
  const text = "services: { web: { image: a, volumes: ['./.env:/app/.env:ro'] } }";
  const files = { 'compose.yaml': text, '.env': 'KEY=production' };
  await expect(read(files, { env: 'staging' })).rejects.toThrow('.env.staging');

  const app = await read({ '.env.staging': 'KEY=staging' }, { env: 'staging' });
  expect(Object.values(app.values)).toEqual(['KEY=staging']);
});

test('a release has its commit', async () => {
  expect((await read({ 'server.js': '' }, {})).file.commit).toBeUndefined();

  const git = (line: string) => String(execFileSync('git', line.split(' '), { cwd: folder })).trim();
  for (const line of ['init -q', 'add .', '-c user.name=a -c user.email=a@example.org commit -qm first']) git(line);

  const hash = git('rev-parse HEAD');
  expect((await read({}, {})).file.commit).toEqual({ hash, author: 'a', subject: 'first' });
  expect((await read({ 'server.js': '1' }, {})).file.commit).toMatchObject({ hash, hasChanges: true });
});

test.each([{ 'selfman.yaml': appFile }, { Procfile: 'web: serve' }, { Dockerfile: 'FROM busybox' }])(
  'an environment without a Compose file gets its own values, and production does not: %#',
  async (files) => {
    const preview = await read({ ...files, '.env': 'LIVE=1', '.env.pr': 'KEY=42' }, { env: 'pr-1' });
    expect(preview.secrets).toEqual({ KEY: '42' });
    expect((await read({}, { env: 'pr1' })).notes.join()).toContain('there is no .env.pr1');

    const production = await read({}, {});
    expect([production.secrets, production.notes.join()]).toEqual([
      undefined,
      expect.not.stringContaining('.env.pr stays'),
    ]);
  },
);
