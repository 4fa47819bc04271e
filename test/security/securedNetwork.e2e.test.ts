import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { run, until } from '../fixtures/peers/processes.ts';
import { SecuredPeers } from '../fixtures/peers/securedPeers.ts';

const { Namespaces } = await import(new URL('../../bench/namespaces/network.mjs', import.meta.url).href);
/** Writes down all that the first machine sends and receives. */
const recorder = `
import socket, sys
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.ntohs(3))
link.bind((sys.argv[1], 0))
out = open(sys.argv[2], 'wb', buffering=0)
print('ready', flush=True)
while True: out.write(link.recv(65536))
`;

let machines: InstanceType<typeof Namespaces>;
let recording: ChildProcess;
let url = '';
/** Peers are called by the numbers of their machines. */
const peers = new SecuredPeers((name, [first = '', ...words]) =>
  machines.command(Number(name), process.execPath, [first, ...words]),
);
const wire = join(peers.folder, 'wire');
const ca = join(peers.folder, 'ca.pem');

beforeAll(async () => {
  machines = new Namespaces(3, { prefix: 'selfsafe', nets: ['10.78.1'] });
  recording = spawn(...machines.command(1, '/usr/bin/python3', ['-c', recorder, 'eth0', wire]), {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await new Promise((resolve) => recording.stdout!.once('data', resolve));
});

afterAll(async () => {
  recording.kill('SIGKILL');
  await peers.stop();
  machines.remove();
});

test('three machines become one system by copied lines, and each client connects to the printed address', async () => {
  await peers.begin('1', 'start', '--name', 'a', '--data', 'a', '--listen', '10.78.1.1:7401');
  for (const machine of ['2', '3'])
    await peers.begin(machine, 'join', await peers.invite('1'), '--name', `machine${machine}`);
  const printed = await peers.selfman('1', 'user', 'add', 'shop', '--role', 'write');
  url = /rediss:\S+/.exec(printed)![0];
  writeFileSync(ca, await peers.selfman('1', 'ca'));
  const trusted = readFileSync(ca, 'utf8');

  const first = new Redis(url, { tls: { ca: trusted } });
  expect(await first.set('planted-key', 'planted-value')).toBe('OK');
  first.disconnect();
  const second = createClient({ url, socket: { tls: true, ca: trusted } });
  await second.connect();
  expect(await second.get('planted-key')).toBe('planted-value');
  second.destroy();
  const script = `import redis, sys; print(redis.from_url(sys.argv[1], ssl_ca_certs=sys.argv[2]).get('planted-key'))`;
  expect(await run('/usr/bin/python3', ['-c', script, url, ca])).toBe("b'planted-value'\n");
  expect(await run('redis-cli', ['-u', url, '--cacert', ca, '--no-auth-warning', 'GET', 'planted-key'])).toBe(
    'planted-value\n',
  );
});

test('all machines start again by their folders alone', async () => {
  await Promise.all(['1', '2', '3'].map((machine) => peers.end(machine)));
  const folders = [['1', 'a'] as const, ['2', 'selfman-machine2'] as const, ['3', 'selfman-machine3'] as const];
  await Promise.all(folders.map(([machine, data]) => peers.begin(machine, 'start', '--data', data)));
  const read = () => run('redis-cli', ['-u', url, '--cacert', ca, '--no-auth-warning', 'GET', 'planted-key']);
  expect(await until('the value', async () => (await read().catch(() => '')).match(/planted-value/)?.[0])).toBe(
    'planted-value',
  );
});

test('who listens on the network reads no key, value, password or invitation', async () => {
  const [, password = ''] = /shop:([^@]+)@/.exec(url)!;
  const line = await peers.invite('1');
  const heard = readFileSync(wire);
  expect(heard.length).toBeGreaterThan(50_000);
  for (const secret of ['planted-key', 'planted-value', password, line.slice(5, 60)])
    expect(heard.includes(secret), secret).toBe(false);
  // Cleartext is captured, which shows that the recorder works.
  expect(heard.includes('peer.selfman')).toBe(true);
});
