import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { localLogin, parseLogin } from '../../dist/foundation/security/index.js';
import { type PeerLogin, securedFetch } from '../../dist/management/httpApi/client/index.js';
import { Peer } from '../../dist/peer/process/index.js';
import { operations } from '../../dist/peer/process/operations/table.js';
import { hangMs } from '../fixtures/hangLimit.ts';
import { outcomeOf } from '../fixtures/peers/processes.ts';
import { noHealthyTime } from '../fixtures/quickDeployment.ts';
import { httpRequests } from './permissions/httpRequests.ts';

/* A real peer with the application `classified`, and a token for others. No response to the token may have that name. */

const other = 'classified';
const folder = mkdtempSync(join(tmpdir(), 'selfman-tokens-'));
const data = join(folder, 'a');
const program = join(import.meta.dirname, '../../dist/cli/main.js');
const wait = { timeout: hangMs, interval: 250 };
let peer: Peer;
let admin: PeerLogin;
let token: PeerLogin;
let line: string;

const send = (login, method: string, path: string, address = peer.http) =>
  securedFetch(new URL(`https://${address}${path}`), login, { method });
const jsonAt = async (login, path: string) => (await send(login, 'GET', path)).json();

function selfman(words: string, variables = {}, cwd = folder) {
  const env = { PATH: process.env['PATH'], XDG_CONFIG_HOME: folder, ...variables };
  return outcomeOf(process.execPath, [program, ...words.split(' ')], { cwd, env });
}

const asAdmin = (words: string) => selfman(words, { SELFMAN_DATA: data });
const asCi = (words: string) => selfman(words, { SELFMAN_TOKEN: line });

function writeSite(name: string, settings = ''): string {
  mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, name, 'index.html'), name);
  writeFileSync(
    join(folder, name, 'selfman.yaml'),
    `services: { web: { ${settings || 'static: .'} } }\n${noHealthyTime}`,
  );

  return name;
}

async function newToken(words: string) {
  const text = (await asAdmin(`token create ${words}`)).out.trim();

  return { text, login: { ...parseLogin(text).value, authority: admin.authority } };
}

beforeAll(async () => {
  const ports = { redis: '127.0.0.1:0', http: '127.0.0.1:0', ingress: ['127.0.0.1:0'] };
  peer = await Peer.start({ name: 'a', data, secure: true, hosts: true, publicAddresses: ['203.0.113.7'], ...ports });
  admin = localLogin(JSON.parse(readFileSync(join(data, 'keys.json'), 'utf8')));

  await vi.waitFor(async () => expect((await send(admin, 'GET', '/tokens')).status).toBe(200), wait);
  expect(await asAdmin(`deploy ${writeSite(other)} --domain ${other}.example.org`)).toMatchObject({ code: 0 });
  ({ text: line, login: token } = await newToken('ci --app shop,shop-*'));
  expect(await asCi(`deploy ${writeSite('shop')} --domain shop.example.org`)).toMatchObject({ code: 0, errors: '' });
});

afterAll(async () => {
  await peer?.stop();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

test('TOKEN-1: no operation lets a token read, enter or change another application', async () => {
  const stateOf = async () =>
    (await jsonAt(admin, '/apps')).map(({ name, releases, isStopped }) => [name, releases, isStopped]);
  const before = await stateOf();
  const answered: string[] = [];

  for (const { route } of operations) {
    const [method, pattern] = route.split(' ');
    const query = httpRequests[route][2].replace('K', `selfman:store:${other}.`);

    for (const name of [other, `shop%2F..%2F${other}`, `shop-x.${other}`, 'shopping']) {
      const path = pattern.replace(':name', name).replaceAll(':', '');
      const response = await send(token, method, `${path}?${query}`);

      expect(await response.text(), route).not.toContain(other);
      if (response.status !== 403) answered.push(route);
    }
  }

  const lists = [
    'GET /app-data',
    'GET /app-stores',
    'GET /apps',
    'GET /certificates',
    'GET /domains',
    'GET /operations',
    'GET /points',
    'GET /removed-apps',
    'GET /sources',
    'GET /status',
    'GET /updates',
    'POST /operations/cancel',
  ];
  expect([...new Set(answered)].sort()).toEqual(lists);
  expect((await send(token, 'POST', `/operations/cancel?id=${other}.v1`)).status).toBe(404);
  expect(await stateOf()).toEqual(before);
  expect(await jsonAt(token, '/apps')).toMatchObject([{ name: 'shop' }]);
  expect(await jsonAt(token, '/domains')).toMatchObject([{ address: 'shop.example.org' }]);
});

test.each([
  ['PUT', `/apps/shop-copy?data-from=${other}`],
  ['POST', `/app-data/shop/db/restore?at=end&from=${other}.db`],
  ['POST', `/apps/shop/restore-data?point=p1&as=${other}`],
  ['POST', `/app-data/shop/web/restore-folder?from=${other}.web`],
])('a token does not get the backups of another application by %s %s', async (method, path) => {
  const response = await send(token, method, path);

  expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('only for shop, shop-*')]);
});

test.each([
  [`--domain ${other}.example.org`, 'static: .', 'belongs to the application'],
  [`--domain www.${other}.example.org`, 'static: .', 'belongs to the application'],
  [`--domain ${other}.apps.example.org`, 'static: .', 'is named after another application'],
  ['--name shop-open', 'command: id, isolation: none', 'Only an administrator'],
  ['--name shop-open', 'command: id, local_ports: [25]', 'Only an administrator'],
])('a token takes no domain and weakens no isolation: deploy %s', async (options, settings, reason) => {
  const { code, errors } = await asCi(`deploy ${writeSite('shop-bad', settings)} ${options}`);

  expect([code, errors]).toEqual([1, expect.stringContaining(reason)]);
});

test('a token neither changes a release without isolation nor returns to one', async () => {
  const deploy = (settings: string) => asAdmin(`deploy ${writeSite('shop-was-open', settings)}`);
  const refusal = { out: '', errors: expect.stringContaining('isolation: none') };
  writeFileSync(join(folder, 'values'), 'NODE_OPTIONS=--require=/tmp/own.js');

  expect(await deploy('static: . }, open: { command: sleep 600, instances: 1, isolation: none')).toMatchObject({
    code: 0,
  });
  expect(await asCi('secrets set shop-was-open --file values')).toMatchObject(refusal);
  expect(await asCi('run shop-was-open.open id')).toMatchObject(refusal);

  expect(await deploy('')).toMatchObject({ code: 0 });
  expect(await asCi('rollback shop-was-open')).toMatchObject(refusal);
});

test.each(['is revoked', 'expires'])('TOKEN-2: a response ends when its token %s', async (end) => {
  const { login } = await newToken(`short --app shop --expires ${end === 'expires' ? '5s' : '1h'}`);
  const response = await send(login, 'GET', '/apps?watch');
  expect(response.status).toBe(200);

  const ended = expect(response.text()).rejects.toThrow('aborted');
  if (end === 'is revoked') await asAdmin('token revoke short');
  await ended;

  const refusal = await send(login, 'GET', '/apps');
  expect([refusal.status, await refusal.text()]).toEqual([401, expect.stringMatching(/revoked|expired/)]);
});

test('contexts name systems, and a project can name its own', async () => {
  const project = join(folder, 'shop');
  expect((await selfman(`login ${line} --context live`)).out).toContain('as token ci');
  expect((await selfman('context')).out).toMatch(/\* live +token ci/);
  expect((await selfman('apps')).out).toContain('shop');

  writeFileSync(join(project, '.selfman-context'), 'staging\n');
  for (const outcome of [await selfman('apps', {}, project), await selfman('deploy shop')])
    expect(outcome).toMatchObject({ code: 2, errors: expect.stringContaining('names the context staging') });

  expect((await selfman(`login ${line}`, {}, project)).out).toContain('--context default');

  for (const [words, variables] of [
    ['apps --context live', {}],
    ['apps', { SELFMAN_CONTEXT: 'live' }],
    ['apps', { SELFMAN_TOKEN: line }],
  ])
    expect((await selfman(words, variables, project)).out).toContain('shop');

  // The peer of this machine would show all applications.
  expect((await selfman('apps --context live', { SELFMAN_DATA: data })).out).not.toContain(other);
});

test('a token that hosted runners cannot use says so, with its addresses', async () => {
  const { errors } = await asAdmin('token create local --app shop');

  expect(errors).toContain(`It needs ${peer.http}.`);
  expect(errors).toMatch(/Warning: hosted CI runners .* set commands: public .* --address HOST/);
});

test('a token that has just been made raises no condition, and leaves nothing unknown', async () => {
  await newToken('brief --app shop --expires 1d');
  const kinds = async () => (await jsonAt(admin, '/conditions')).conditions.map(({ kind }) => kind);

  await vi.waitFor(async () => expect((await kinds()).join()).not.toMatch(/token|unknown/), wait);
});

test('TOKEN-3: the ingress serves only tokens, while the policy says so, and limits failed logins', async () => {
  const [{ ingresses }] = await jsonAt(admin, '/apps');
  const statusOf = (login) =>
    send(login, 'GET', '/apps', ingresses[0].address).then(
      async (response) => (await response.text()) && response.status,
      () => 'closed',
    );
  const setPolicy = (text: string) =>
    securedFetch(new URL(`https://${peer.http}/policy`), admin, { method: 'PUT', body: Buffer.from(text) });
  expect(await statusOf(token)).toBe('closed');

  await setPolicy('commands: public');
  await vi.waitFor(async () => expect(await statusOf(token)).toBe(200), wait);
  expect(await statusOf(admin)).toBe(401);

  const open = await asAdmin('token create open --app shop');
  expect(parseLogin(open.out.trim()).value.contacts).toEqual(['203.0.113.7:443']);
  expect(open.errors).toMatch(/It needs 203\.0\.113\.7:443\.\nIt is shown once/);

  await send(admin, 'POST', '/hold?loop=login');
  await vi.waitFor(async () => expect(await statusOf({ ...token, password: 'wrong' })).toBe(429), {
    ...wait,
    interval: 1,
  });
  expect((await send(token, 'GET', '/apps')).status).toBe(200);

  const wrongTokens = (await jsonAt(admin, '/audit')).filter(({ what }) => what === 'wrong token');
  expect(wrongTokens.reduce((sum, { times }) => sum + times, 0)).toBeLessThanOrEqual(2);

  await setPolicy('{}');
  await vi.waitFor(async () => expect(await statusOf(token)).toBe('closed'), wait);
});

test('the role read sees that a program has failed, but not what it has printed', async () => {
  const project = writeSite('loud');
  const file = 'release: "echo hush | base64; exit 3"\nservices: { web: { command: sleep 600 } }';
  writeFileSync(join(folder, project, 'selfman.yaml'), file);
  expect(await asAdmin(`deploy ${project}`)).toMatchObject({ code: 1 });

  const added = await asAdmin('user add ann --role read');
  const { username, password } = new URL(/rediss:\S+/.exec(added.out)[0]);
  const reader = { ...admin, user: username, password };
  const textFor = async (login) => (await send(login, 'GET', '/apps')).text();

  expect(await textFor(admin)).toContain('exit code 3, aHVzaAo=');
  expect(await textFor(reader)).toContain('exit code 3.');
  expect(await textFor(reader)).not.toContain('aHVzaAo=');
});
