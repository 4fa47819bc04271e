import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { connect } from '../../src/sdk/client/node/index.ts';
import { program } from '../fixtures/peers/hostedApps.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { outcomeOf, Processes, portOf, until } from '../fixtures/peers/processes.ts';

let processes: Processes;
let store: Redis;
const clients: Redis[] = [];

function clientOf(peer: PeerProcess): Redis {
  clients.push(new Redis(Number(portOf(peer.redis))).on('error', () => undefined));
  return clients.at(-1)!;
}

async function selfman(...words: string[]): Promise<void> {
  const at = ['--http', processes.peers[0]!.http];
  expect(await outcomeOf(process.execPath, [program, ...words, ...at], { cwd: processes.folder })).toMatchObject({
    code: 0,
  });
}

/** Everything about the streams but the idle times of consumers, which a restore starts again. */
async function describeAll(keys: readonly string[]): Promise<string> {
  const infos = await Promise.all(keys.map((key) => store.callBuffer('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)));
  const text = JSON.stringify(infos, (_, value) =>
    value?.type === 'Buffer' ? Buffer.from(value.data).toString('latin1') : value,
  );
  return text.replace(/"(seen|active)-time",-?\d+/g, '');
}

beforeAll(async () => {
  processes = await Processes.start(3);
  await processes.untilWhole();
  store = clientOf(processes.peers[0]!);
});

afterAll(async () => {
  for (const client of clients) client.disconnect();
  await processes?.stop();
});

test('streams keep their groups through a split, a backup and an export', async () => {
  await Promise.all(Array.from({ length: 1_500 }, (_, i) => store.xadd('log', '*', 'n', i)));
  await store.xgroup('CREATE', 'log', 'g', '0');
  await store.xreadgroup('GROUP', 'g', 'ann', 'COUNT', 700, 'STREAMS', 'log', '>');
  await store.xautoclaim('log', 'g', 'ben', 0, '-', 'COUNT', 5);
  await store.xadd('raw', '5-1', Buffer.of(0xff), '');
  await store.xadd('raw', '6-1', 'a', 'b');
  await store.xdel('raw', '6-1');
  await store.xgroup('CREATE', 'void', 'g', '$', 'MKSTREAM');
  await store.expire('void', 1_000);
  const keys = ['log', 'raw', 'void'];
  const before = await describeAll(keys);
  expect((await fetch(`http://${processes.peers[0]!.http}/split?key=m`, { method: 'POST' })).status).toBe(200);
  for (const [save, load] of [
    ['backup', 'restore'],
    ['export', 'import'],
  ] as const) {
    await selfman(save, `all.${save}`);
    await store.flushall();
    await selfman(load, `all.${save}`);
    expect(await describeAll(keys)).toBe(before);
    expect(await store.ttl('void')).toBeGreaterThan(800);
  }
  expect(readFileSync(join(processes.folder, 'all.backup'), 'latin1')).toMatch(/^selfman backup 5\n/);
});

test('the typed client refuses a stream', async () => {
  const client = await connect(`redis://${processes.peers[0]!.redis}`);
  try {
    expect(await client.store.get('log')).toMatchObject({ ok: false, error: { problem: 'wrongType' } });
  } finally {
    await client.close();
  }
});

test('blocked readers get an entry that is added after their leader has died', async () => {
  const leader = await processes.leader();
  const [first, second] = processes.peers.filter((peer) => peer !== leader) as [PeerProcess, PeerProcess];
  const writer = clientOf(second);
  const observer = clientOf(first);
  await writer.xgroup('CREATE', 'a', 'g', '$', 'MKSTREAM');
  const reads = [
    clientOf(first).xread('BLOCK', 0, 'STREAMS', 'z', 'a', '$', '$'),
    clientOf(first).xreadgroup('GROUP', 'g', 'ann', 'BLOCK', 0, 'STREAMS', 'void', 'a', '>', '>'),
  ];
  await until(
    'blocked readers',
    async () => (await observer.info('clients')).includes('blocked_clients:2') || undefined,
  );
  await leader.kill();
  await until('a new leader', () => writer.mset('b', '1', 'y', '1').catch(() => undefined));
  await writer.xadd('a', '1-1', 'f', 'v');
  const expected = [['a', [['1-1', ['f', 'v']]]]];
  expect(await Promise.all(reads)).toEqual([expected, expected]);
});
