import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { authoritiesIn, type PeerKeys } from '../../src/foundation/security/index.ts';
import type { AppReport } from '../../src/management/httpApi/index.ts';
import { SecretSeal } from '../../src/peer/process/core/secretSeal.ts';
import { ask } from '../fixtures/peers/hostedApps.ts';
import { pause, run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const peers = new SecuredPeers();
const { port, folder } = peers;
const names = ['a', 'b', 'c', 'd', 'e', 'f'];
const oldKey = join(folder, 'old.pem');
const newKey = join(folder, 'new.pem');
const secret = 'the first secret';
let password = '';

const at = (name: string): string[] => [
  ...peers.at(names.indexOf(name) + 1),
  '--ingress',
  `${hostOf(name)}:${port + 3}`,
];
const hostOf = (name: string): string => `127.0.0.${names.indexOf(name) + 1}`;
const withKey = (name: string, key: string): string[] => [
  'start',
  '--name',
  name,
  '--data',
  name,
  '--ca',
  key,
  ...at(name),
];
const joining = ['--join', `127.0.0.1:${port},127.0.0.2:${port}`];
const keysOf = (name: string): PeerKeys => JSON.parse(readFileSync(join(folder, name, name, 'keys.json'), 'utf8'));
const authorityIn = (file: string) => authoritiesIn(readFileSync(file, 'utf8'))!.authority;
const served = (name: string, text: string) =>
  until(
    `"${text}" from the application`,
    async () => (await ask(`${hostOf(name)}:${port + 3}`, 'vault')) === text || undefined,
    60_000,
  );

beforeAll(async () => {
  for (const file of [oldKey, newKey]) writeFileSync(file, await peers.selfman('a', 'ca', '--new'), { mode: 0o600 });
  await peers.begin('a', ...withKey('a', oldKey), '--new');
  for (const name of ['b', 'c']) await peers.begin(name, ...withKey(name, oldKey), ...joining);
  await peers.selfman('a', 'status', '--wait');
  password = /shop:([^@]+)@/.exec(await peers.selfman('a', 'user', 'add', 'shop', '--role', 'write'))![1]!;
  const app = join(folder, 'vault');
  mkdirSync(app);
  writeFileSync(
    join(app, 'selfman.yaml'),
    'services:\n  web: { command: node server.js, instances: 2, secrets: [TOKEN] }\n',
  );
  writeFileSync(
    join(app, 'server.js'),
    "require('http').createServer((_, out) => out.end(process.env.TOKEN)).listen(process.env.PORT);",
  );
  await peers.outcome('a', ['secrets', 'set', 'vault', 'TOKEN'], secret);
  await peers.selfman('a', 'deploy', app);
  await peers.outcome('a', ['secrets', 'set', 'vault', 'TOKEN'], 'the second secret');
  await served('a', 'the second secret');
  const files = ['-keyout', join(folder, 'domain.key'), '-out', join(folder, 'domain.pem')];
  await run('openssl', [
    'req',
    '-x509',
    '-newkey',
    'rsa:2048',
    '-nodes',
    '-subj',
    '/CN=example.org',
    '-addext',
    'subjectAltName=DNS:example.org',
    ...files,
  ]);
  await peers.selfman('a', 'certificate', 'set', 'example.org', '--key', files[1]!, '--cert', files[3]!);
  await peers.selfman('a', 'certificate', 'request', '--email', 'a@example.org', '--directory', 'https://127.0.0.1:1/');
  await peers.selfman('a', 'backup', join(folder, 'before.backup'));
}, 240_000);
afterAll(() => peers.stop(), 240_000);

/** Adds to a counter through a new connection each time, until it is stopped. Resolves with its successes and errors. */
function writer(
  name: string,
  ca: readonly string[],
  isOver: () => boolean,
): Promise<{ done: number; errors: string[] }> {
  return (async () => {
    const seen = { done: 0, errors: [] as string[] };
    while (!isOver()) {
      const tls = { ca: [...ca] };
      const client = new Redis({
        host: hostOf(name),
        port: port + 1,
        username: 'shop',
        password,
        tls,
        retryStrategy: () => null,
      });
      client.on('error', (error) => seen.errors.push(error.message));
      await client.incr('count').then(
        () => seen.done++,
        (error: Error) => seen.errors.push(error.message),
      );
      client.disconnect();
      await pause(20);
    }
    return seen;
  })();
}

/** Which of the sealed values in a new backup a key opens. */
async function openedBy(key: string): Promise<boolean[]> {
  const file = join(folder, `${performance.now()}.backup`);
  await peers.selfman('b', 'backup', file);
  const seal = new SecretSeal({ keys: { authority: authorityIn(key), key: '' } });
  const opens = (text: string): boolean => {
    try {
      return seal.open(text) !== '';
    } catch {
      return false;
    }
  };
  return [...readFileSync(file, 'latin1').matchAll(/sealed:[\w+/=]+/g)].map(([text]) => opens(text));
}

test('the audit trail has the peers that joined with the key', async () => {
  expect((await peers.selfman('a', 'audit')).match(/Peer \w joined/g)?.sort()).toEqual(
    ['a', 'b', 'c'].map((name) => `Peer ${name} joined`),
  );
});

test('the key of three peers is replaced under load: no client sees an error, and the old key opens no secret', async () => {
  const unused = await peers.invite('a');
  const certificates = [oldKey, newKey].map((file) => authorityIn(file).certificate);
  let isOver = false;
  const writers = [
    ...['a', 'b', 'c'].map((name) => writer(name, certificates, () => isOver)),
    writer('b', [certificates[0]!], () => isOver),
  ];
  const pages = (async () => {
    const seen = new Set<string>();
    for (let i = 0; !isOver; i++, await pause(20)) seen.add(await ask(`${hostOf(names[i % 3]!)}:${port + 3}`, 'vault'));
    return [...seen];
  })();
  await pause(1_000);
  const printed = await peers
    .selfman('a', 'ca', 'rotate', '--ca', newKey)
    .finally(() => pause(2_000).then(() => (isOver = true)));
  expect(printed).toContain('All running peers use the new key');
  const seen = await Promise.all(writers);
  expect(seen.flatMap(({ errors }) => errors)).toEqual([]);
  expect(Math.min(...seen.map(({ done }) => done))).toBeGreaterThan(3);
  expect(Number(await peers.selfman('c', 'redis', 'GET', 'count'))).toBe(seen.reduce((sum, { done }) => sum + done, 0));
  expect(await pages).toEqual(['the second secret']);
  for (const name of ['a', 'b', 'c']) expect(await peers.selfman(name, 'ca')).toBe(certificates[1]);
  // The secrets of the application and of its two releases, the key of the domain, and the ACME account.
  expect([await openedBy(oldKey), await openedBy(newKey)]).toEqual([Array(5).fill(false), Array(5).fill(true)]);
  await peers.selfman('a', 'rollback', 'vault');
  await served('c', secret);
  expect((await peers.outcome('d', ['join', unused, '--name', 'd', '--data', 'unused', ...at('d')])).errors).toMatch(
    /withdrawn/,
  );
}, 240_000);

test('the old key admits no new peer, and the new key does', async () => {
  peers.spawn('d', ...withKey('d', oldKey), ...joining);
  await until('the advice', async () => /the key was replaced.*selfman invite/.test(peers.said('d')) || undefined);
  expect(await peers.selfman('a', 'status')).not.toMatch(/^d /m);
  await peers.end('d');
  await peers.begin('d', 'join', await peers.invite('b'), '--name', 'd', '--data', 'd', ...at('d'));
  await peers.begin('e', ...withKey('e', newKey), ...joining);
  await peers.selfman('a', 'status', '--wait');
}, 240_000);

test('a rotation survives kill -9 of its peer; a peer that was down gets the key, and an expelled one never', async () => {
  await peers.end('c');
  await peers.selfman('a', 'expel', 'e');
  expect(await peers.exitOf('e')).toBe(1);
  expect(peers.said('e')).toContain('This peer was removed from its system');
  const rotation = peers.spawn('rotation', 'ca', 'rotate', '--data', join(folder, 'a/a'));
  await new Promise((resolve) => rotation.child.stderr!.once('data', resolve));
  await peers.end('a', 'SIGKILL');
  await peers.end('rotation', 'SIGKILL');
  expect(rotation.said).toContain('The key of the system is being replaced.');
  await Promise.all(['a', 'c'].map((name) => peers.begin(name, ...withKey(name, oldKey), ...joining)));
  const areAlike = async () => {
    const keys = ['a', 'b', 'c', 'd'].map((name) => keysOf(name).authority.key);
    return (new Set(keys).size === 1 && keys[0] !== authorityIn(newKey).key) || undefined;
  };
  await until('the third key on all peers', areAlike, 60_000);
  await until(
    'the secrets to be sealed again',
    async () => !(await openedBy(newKey)).includes(true) || undefined,
    60_000,
  );
  expect(keysOf('e').authority.key).toBe(authorityIn(newKey).key);
  await peers.selfman('c', 'apps', 'restart', 'vault');
  await served('c', secret);
  const [{ instances }] = JSON.parse(await peers.selfman('c', 'apps', '--json')) as [AppReport];
  expect(instances.filter(({ problem }) => problem !== '')).toEqual([]);
}, 300_000);

test('an older backup restores with the saved old key', async () => {
  await Promise.all(['a', 'b', 'c', 'd'].map((name) => peers.end(name, 'SIGKILL')));
  await peers.begin('f', ...withKey('f', oldKey), '--new');
  await peers.selfman('f', 'status', '--wait');
  await peers.selfman('f', 'restore', join(folder, 'before.backup'), '--with-system');
  await peers.selfman('f', 'apps', 'start', 'vault');
  await served('f', 'the second secret');
});
