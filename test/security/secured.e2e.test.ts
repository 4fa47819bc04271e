import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const peers = new SecuredPeers((name, words) => [
  'env',
  [`XDG_CONFIG_HOME=${join(peers.folder, name)}`, process.execPath, ...words],
]);
const { port, folder } = peers;

beforeAll(() => peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1)));
afterAll(() => peers.stop());

test('machines join with a copied line, which works once', async () => {
  for (const [i, name] of ['b', 'c'].entries())
    await peers.begin(name, 'join', await peers.invite('a'), '--name', name, '--data', name, ...peers.at(i + 2));
  expect(peers.said('b')).toContain('The system has proved its identity.');

  // Peer d stops again. As a member of a cell it would take the majority with it when another peer falls silent.
  await until('three members in each cell', async () => {
    const { cells, reservedCell } = JSON.parse(await peers.selfman('a', 'status', '--json'));
    return [...cells, reservedCell].every((cell) => cell?.members.length === 3) || undefined;
  });

  const line = await peers.invite('b');
  await peers.begin('d', 'join', line, '--name', 'd', '--data', 'd', ...peers.at(4));
  await expect(peers.selfman('e', 'join', line, '--name', 'e', '--data', 'e', ...peers.at(5))).rejects.toThrow(
    /This invitation was used/,
  );
  await peers.end('d');
});

test('a client logs in with what user add printed, and does no more than its role', async () => {
  const printed = await peers.selfman('a', 'user', 'add', 'shop', '--role', 'write', '--keys', 'shop:*');
  const url = /rediss:\S+/.exec(printed)![0];
  const ca = await peers.selfman('a', 'ca');
  const client = new Redis(url, { tls: { ca, checkServerIdentity: () => undefined }, maxRetriesPerRequest: 1 });
  expect(await client.set('shop:1', 'apple')).toBe('OK');
  await expect(client.get('other')).rejects.toThrow('NOPERM No permissions to access a key');
  await expect(client.config('GET', 'save')).rejects.toThrow(/^NOPERM User shop/);
  client.disconnect();
  writeFileSync(join(folder, 'ca.pem'), ca);
  const [, password = ''] = /shop:([^@]+)@/.exec(url)!;
  const login = ['--user', 'shop', '--pass', password, '--no-auth-warning'];
  const address = ['-h', '127.0.0.3', '-p', String(port + 1)];
  const tls = ['--tls', '--cacert', join(folder, 'ca.pem')];
  expect(await run('redis-cli', [...tls, ...address, ...login, 'GET', 'shop:1'])).toBe('apple\n');
  expect(await run('redis-cli', [...address, ...login, 'GET', 'shop:1'])).toBe('apple\n');
  await expect(run('redis-cli', [...address, '-e', 'GET', 'shop:1'])).rejects.toThrow(/NOAUTH/);
});

test('without a login the page of a peer shows nothing, and a peer without the keys is refused', async () => {
  const response = await fetch(`http://127.0.0.1:${port + 2}/status`);
  expect([response.status, await response.text()]).toEqual([401, expect.stringContaining('Log in')]);
  const stranger = peers.spawn(
    'x',
    'start',
    '--name',
    'x',
    '--data',
    'x',
    '--join',
    `127.0.0.1:${port}`,
    ...peers.at(6),
  );
  await until('the refusal of the stranger', async () => /does not use TLS/.test(peers.said('a')) || undefined);
  stranger.child.kill('SIGKILL');
});

test('the console and the commands of a laptop go on with another peer when theirs falls silent', async () => {
  const added = await peers.outcome('a', ['user', 'add', 'shop', '--role', 'read']);
  expect(added.errors).toContain('User shop existed already.');
  await peers.selfman('laptop', 'login', /selfman login (\S+)/.exec(added.out)![1]!);

  peers.spawn('laptop', 'console');
  const address = await until('the console', async () => /http:\S+/.exec(peers.said('laptop'))?.[0]);
  const headers = { cookie: `selfman-page=${new URL(address).searchParams.get('secret')}` };
  const nameOfPeer = async () => (await (await fetch(new URL('/status', address), { headers })).json()).self.name;

  process.kill(peers.processOf('a'), 'SIGSTOP');
  try {
    await expect.poll(nameOfPeer, { timeout: 60_000 }).toMatch(/^[bc]$/);

    await peers.outcome('laptop', ['ring']);
    const { contacts } = JSON.parse(readFileSync(join(folder, 'laptop/selfman/login.json'), 'utf8'));
    expect(contacts[0]).not.toContain('127.0.0.1:');
  } finally {
    process.kill(peers.processOf('a'), 'SIGCONT');
  }
});

test('without a majority, a password that a peer does not know is not called wrong', async () => {
  const ca = join(folder, 'ca.pem');
  const words = [
    '-s',
    '--cacert',
    ca,
    '-u',
    'new:secret',
    '-w',
    '%{http_code}',
    `https://127.0.0.1:${port + 2}/status`,
  ];
  expect(await run('curl', words)).toMatch(/^Log in.*401$/s);

  for (const name of ['b', 'c']) process.kill(peers.processOf(name), 'SIGSTOP');
  try {
    await expect.poll(() => run('curl', words), { timeout: 60_000 }).toMatch(/whether it is new.*503$/s);
  } finally {
    for (const name of ['b', 'c']) process.kill(peers.processOf(name), 'SIGCONT');
  }
});

test('peers start again by their folders alone', async () => {
  await Promise.all(['a', 'b', 'c'].map((name) => peers.end(name)));
  await Promise.all(['a', 'b', 'c'].map((name) => peers.begin(name, 'start', '--data', name)));
  const read = () => peers.selfman('b', 'redis', '-h', '127.0.0.2', '-p', String(port + 1), 'GET', 'shop:1');
  expect(await until('the value', async () => (await read().catch(() => '')) || undefined)).toContain('apple');
});

test('no peer talks to one that was removed, although it has the keys of the system', async () => {
  expect(await peers.selfman('a', 'expel', 'c')).toContain('Peer c is removed.');
  expect(await peers.exitOf('c')).toBe(1);
  expect(peers.said('c')).toContain('This peer was removed from its system');
  const keys = readFileSync(join(folder, 'c/c/keys.json'), 'utf8');
  expect(JSON.parse(keys).authority.key).toContain('PRIVATE KEY');
});
