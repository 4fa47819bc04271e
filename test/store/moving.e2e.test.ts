import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { freePort, Processes, portOf, until } from '../fixtures/peers/processes.ts';
import { readGuide } from '../manual/guideBlock.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
const binary = Buffer.from([0x61, 0, 0xff, 0x0a, 0x22]);

let one: Processes;
let another: Processes;
let first: PeerProcess;
let redisPort: number;
let etcdPort: number;
const others: ChildProcess[] = [];
const clients: Redis[] = [];

beforeAll(async () => {
  one = await Processes.start(1);
  another = await Processes.start(1);
  first = one.peers[0]!;
  await Promise.all([one.untilWhole(), another.untilWhole()]);
  redisPort = await freePort();
  others.push(spawn('redis-server', ['--port', String(redisPort), '--save', ''], { stdio: 'ignore', cwd: one.folder }));
  etcdPort = await startEtcd(join(one.folder, 'etcd'));
  await until(
    'Redis itself',
    async () =>
      (await clientOf(redisPort)
        .ping()
        .catch(() => undefined)) ?? undefined,
  );
});

afterAll(async () => {
  for (const client of clients) client.disconnect();
  for (const child of others) child.kill();
  await Promise.all([one?.stop(), another?.stop()]);
});

async function startEtcd(data: string): Promise<number> {
  const port = await freePort();
  const peerPort = await freePort();
  const clientUrl = `http://127.0.0.1:${port}`;
  const peerUrl = `http://127.0.0.1:${peerPort}`;
  const words = ['--data-dir', data, '--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl];
  words.push('--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl);
  const env = { ...process.env, ETCD_UNSUPPORTED_ARCH: process.arch };
  others.push(spawn('etcd', [...words, '--initial-cluster', `default=${peerUrl}`], { stdio: 'ignore', env }));
  await until('etcd', async () => (await fetch(`${clientUrl}/health`).catch(() => undefined))?.ok || undefined);
  return port;
}

function clientOf(port: number | string): Redis {
  const client = new Redis({ port: Number(port) });
  client.on('error', () => {});
  clients.push(client);
  return client;
}

/** Runs a block of the page, with the ports of this test in place of the usual ones. */
async function runBlock(name: string): Promise<string> {
  const block = new RegExp(`<!-- test: ${name} -->\n\`\`\`sh\n([^]*?)\`\`\``).exec(readGuide('operate/migrate'))?.[1];
  if (block === undefined) throw new Error(`the page has no block ${name}`);
  const ports: Readonly<Record<string, string>> = {
    6401: portOf(first.redis),
    6379: String(redisPort),
    2379: String(etcdPort),
    8401: portOf(first.http),
    9401: portOf(another.peers[0]!.http),
  };
  const commands = block.replace(/\b\d{4}\b/g, (port) => ports[port] ?? port);
  const folder = join(one.folder, name);
  mkdirSync(folder);
  return execFileSync('bash', ['-e', '-o', 'pipefail', '-c', `selfman() { node ${program} "$@"; }\n${commands}`], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, SELFMAN_HTTP: first.http, ETCDCTL_ENDPOINTS: `127.0.0.1:${etcdPort}` },
  });
}

async function fill(client: Redis): Promise<void> {
  await client.flushall();
  await client.set('plain', 'hello', 'PX', 60_000_000);
  await client.set(binary, binary);
  await client.set('empty', '');
  await client.hset('car', 'wheels', '4', 'raw', binary);
  await client.rpush('steps', ...Array.from({ length: 3_000 }, (_, i) => `step ${i}`));
  await client.sadd('colours', 'red', 'green');
  await client.zadd('ranks', '1.5', 'anna', '-inf', 'ben');
}

async function expectFilled(client: Redis): Promise<void> {
  expect(await client.dbsize()).toBe(7);
  expect([await client.get('plain'), await client.get('empty')]).toEqual(['hello', '']);
  expect(await client.pttl('plain')).toBeGreaterThan(50_000_000);
  expect(await client.getBuffer(binary)).toEqual(binary);
  expect(await client.hgetallBuffer('car')).toEqual({ wheels: Buffer.from('4'), raw: binary });
  const steps = await client.lrange('steps', 0, -1);
  expect([steps.length, steps[0], steps.at(-1)]).toEqual([3_000, 'step 0', 'step 2999']);
  expect((await client.smembers('colours')).sort()).toEqual(['green', 'red']);
  expect(await client.zrange('ranks', '0', '-1', 'WITHSCORES')).toEqual(['ben', '-inf', 'anna', '1.5']);
}

test('all that Redis holds arrives, and goes back', async () => {
  const ours = clientOf(portOf(first.redis));
  const theirs = clientOf(redisPort);
  await fill(theirs);
  await runBlock('fromRedis');
  await expectFilled(ours);
  await theirs.flushall();
  expect(await runBlock('toRedis')).toContain('errors: 0');
  await expectFilled(theirs);
});

test('the values that etcd holds arrive, and go back', async () => {
  const ours = clientOf(portOf(first.redis));
  await fill(ours);
  await runBlock('toEtcd');
  await ours.flushall();
  await runBlock('fromEtcd');
  expect(await ours.dbsize()).toBe(3);
  expect([await ours.get('plain'), await ours.get('empty')]).toEqual(['hello', '']);
  expect(await ours.getBuffer(binary)).toEqual(binary);
});

test('one system is filled from another', async () => {
  await fill(clientOf(portOf(first.redis)));
  await runBlock('toAnother');
  await expectFilled(clientOf(portOf(another.peers[0]!.redis)));
});
