import { readdirSync, readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dialSecured, newKey, PeerCredential } from '../../src/foundation/security/index.ts';
import { until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const peers = new SecuredPeers();
const { port, folder } = peers;
let url = '';
let password = '';

beforeAll(async () => {
  await peers.begin('a', 'start', '--secure', '--name', 'a', '--data', 'a', '--new', ...peers.at(1));
  for (const [i, name] of ['b', 'c'].entries())
    await peers.begin(name, 'join', await peers.invite('a'), '--name', name, '--data', name, ...peers.at(i + 2));
  url = /rediss:\S+/.exec(await peers.selfman('a', 'user', 'add', 'shop', '--role', 'write'))![0];
  password = /shop:([^@]+)@/.exec(url)![1]!;
});
afterAll(() => peers.stop());

/** Logs in at a peer as a client on its machine does. */
function logIn(): Redis {
  return new Redis({ host: '127.0.0.1', port: port + 1, username: 'shop', password, retryStrategy: () => null });
}

function dial(to: number): Promise<Socket> {
  const tcp = connect({ host: '127.0.0.1', port: to });
  tcp.on('error', () => undefined);
  return new Promise((resolve) => tcp.once('connect', () => resolve(tcp)));
}

test('a request that never completes its head loses its connection to the HTTP port', async () => {
  const socket = await dial(port + 2);
  socket.write('GET /health HTTP/1.1\r\nHost: loc');
  expect(String(Buffer.concat(await socket.toArray()))).toMatch(/^HTTP\/1\.1 408 /);
});

/** The CPU time of a process so far, in seconds. */
function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

/** Returns the share of a core that the first peer uses while a client logs in once a second. */
async function shareWithLogins(seconds: number): Promise<number> {
  const before = cpuSeconds(peers.processOf('a'));
  const sinceMs = performance.now();
  for (let i = 0; i < seconds; i++) {
    const client = logIn();
    expect(await client.set('k', 'kept')).toBe('OK');
    client.disconnect();
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  }
  return (cpuSeconds(peers.processOf('a')) - before) / ((performance.now() - sinceMs) / 1_000);
}

test('a hundred thousand wrong passwords cost little, and keep out nobody who knows the right one', async () => {
  const usual = await shareWithLogins(4);
  const attackers = await Promise.all(Array.from({ length: 50 }, () => dial(port + 1)));
  let answers = 0;
  for (const attacker of attackers) {
    attacker.on('data', (chunk) => (answers += chunk.toString().split('WRONGPASS').length - 1));
    attacker.write('AUTH shop wrong\r\n'.repeat(2_000));
  }
  await until('the first refusals', async () => answers >= 5 || undefined);
  expect((await shareWithLogins(8)) - usual).toBeLessThan(0.05);
  expect(answers).toBeLessThan(200);
  for (const attacker of attackers) attacker.destroy();
  const why = async () =>
    /answers to wrong passwords from 127\.0\.0\.1 wait/i.test(await peers.selfman('a', 'why', '127.0.0.1'));
  await until('the reason', async () => (await why()) || undefined);
  expect(await peers.selfman('a', 'audit')).toMatch(/from 127\.0\.0\.1: A client gave a wrong password for user shop/);
});

test('no log, page, metric, list of processes or backup has a password, a key or an invitation', async () => {
  const invitation = await peers.invite('a');
  const keys = names().map((name) => JSON.parse(readFileSync(join(folder, name, name, 'keys.json'), 'utf8')));
  const lines = keys.flatMap(({ key, authority }) => [key, authority.key].map((pem: string) => pem.split('\n')[2]!));
  const secrets = [password, invitation.slice(5, 70), ...lines];
  await peers.selfman('a', 'backup', 'all.backup');
  const commands = [['status', '--json'], ['audit'], ['decisions'], ['user', 'list'], ['components']];
  const shown = await Promise.all(commands.map((words) => peers.selfman('a', ...words)));
  const requests = [['CONFIG', 'GET', '*'], ['INFO'], ['CLIENT', 'LIST'], ['ACL', 'LIST'], ['AUTH', 'shop', 'x']];
  const told = await Promise.all(
    requests.map((words) =>
      peers.selfman('a', 'redis', '-h', '127.0.0.1', '-p', String(port + 1), ...words).catch(String),
    ),
  );
  const processes = readdirSync('/proc').flatMap((pid) => (/^\d+$/.test(pid) ? [argumentsOf(pid)] : []));
  const logs = names().map((name) => peers.said(name));
  const backup = readFileSync(join(folder, 'a/all.backup'), 'latin1');
  const all = [...shown, ...told, ...processes, ...logs, backup];
  expect(all.every((text) => text !== undefined)).toBe(true);
  for (const secret of secrets) expect(all.filter((text) => text.includes(secret))).toEqual([]);
});

const names = () => ['a', 'b', 'c'];

function argumentsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}

/** Connects to the first peer with these keys. Returns undefined if the peer does not accept them as a peer's. */
async function connected(credential: PeerCredential): Promise<Socket | undefined> {
  const tcp = await dial(port);
  return new Promise((resolve) => {
    tcp.once('close', () => resolve(undefined));
    dialSecured(tcp, credential, resolve);
  });
}

test('who stole the folder of a removed peer is refused, with its key and with new ones', async () => {
  const { authority, key } = JSON.parse(readFileSync(join(folder, 'c/c/keys.json'), 'utf8'));
  const thief = new PeerCredential({ authority, key }, []);
  const forger = new PeerCredential({ authority, key: newKey() }, []);
  const connections = [await connected(thief), await connected(forger)];
  await peers.selfman('a', 'expel', 'c');
  const areClosed = async () => connections.every((one) => one?.resume().destroyed) || undefined;
  await until('the end of both connections', areClosed, 2_000);
  expect([await connected(thief), await connected(forger)]).toEqual([undefined, undefined]);
  expect(peers.said('a')).toMatch(/it was removed from this system/);
  for (const one of [thief, forger]) one.close();
});
