import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { Processes, portOf, run, until } from '../fixtures/peers/processes.ts';

function connect(processes: Processes): Redis {
  const client = new Redis({ port: Number(portOf(processes.peers[0]!.redis)) });
  onTestFinished(() => client.disconnect());
  return client;
}

/** Commands for `redis-cli --pipe` that give the hash `big` 500 fields each. */
function fieldCommands(count: number): string {
  return Array.from({ length: count }, (_, i) => {
    const words = ['HSET', 'big', ...Array.from({ length: 500 }, (_, j) => [`field:${i}:${j}`, 'v']).flat()];
    return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
  }).join('');
}

test('a bulk load through redis-cli arrives whole, and its key can be used again right after its removal', async () => {
  const processes = await Processes.start(3);
  onTestFinished(() => processes.stop());
  await processes.untilWhole();
  const path = join(processes.folder, 'commands');
  appendFileSync(path, fieldCommands(800));
  const port = portOf(processes.peers[0]!.redis);
  expect(await run('sh', ['-c', `redis-cli -p ${port} --pipe < ${path}`], 200_000)).toContain(
    'errors: 0, replies: 800',
  );
  const client = connect(processes);
  expect([await client.hlen('big'), await client.unlink('big')]).toEqual([400_000, 1]);
  await client.hset('big', 'field:0:0', 'new');
  expect(await client.hgetall('big')).toEqual({ 'field:0:0': 'new' });
}, 240_000);

/** One peer on a file system of its own, of 160 MiB. */
async function peerOnSmallDisk(): Promise<{ readonly client: Redis; readonly disk: string }> {
  const processes = await Processes.start(0);
  const disk = join(processes.folder, 'a');
  mkdirSync(disk);
  await run('mount', ['-t', 'tmpfs', '-o', 'size=160m', 'tmpfs', disk]);
  onTestFinished(async () => {
    await processes.peers[0]?.stop();
    spawnSync('umount', [disk]);
    await processes.stop();
  });
  await processes.startPeer('a');
  return { client: connect(processes), disk };
}

const value = 'x'.repeat(100_000);

/** Writes keys until one is refused or `count` are written. Returns their names, and the error. */
async function fill(client: Redis, count: number): Promise<{ keys: string[]; error: string | undefined }> {
  const keys: string[] = [];
  for (; keys.length < count; keys.push(`k${keys.length}`)) {
    const error = await client.set(`k${keys.length}`, value).then(() => undefined, String);
    if (error !== undefined) return { keys, error };
  }
  return { keys, error: undefined };
}

const untilWritable = (client: Redis) => until('a write', () => client.set('new', value).catch(() => undefined));

test('a disk that the keys have filled is emptied by deletes, and its free pages take new keys', async () => {
  const { client } = await peerOnSmallDisk();
  const { keys, error } = await fill(client, 2_000);
  expect(error).toContain('is full');
  expect([await client.del('k0'), await client.pexpire('k1', 1), await client.getdel('k2')]).toEqual([1, 1, value]);
  await expect(client.set('new', value)).rejects.toThrow('is full');
  await client.flushall();
  await untilWritable(client);
  expect((await fill(client, keys.length / 3)).error).toBeUndefined();
}, 120_000);

test('keys can be deleted from a disk that another program has filled', async () => {
  const { client, disk } = await peerOnSmallDisk();
  const { keys } = await fill(client, 300);
  await until('the reserve', async () => existsSync(join(disk, 'state/reserve')) || undefined);
  const { bavail, bsize } = statfsSync(disk);
  spawnSync('fallocate', ['-l', String(bavail * bsize), join(disk, 'other')]);
  expect((await fill(client, 1_000)).error).toContain('is full');
  expect(await client.del(...keys.slice(0, 10))).toBe(10);
  rmSync(join(disk, 'other'));
  await client.flushall();
  expect(await untilWritable(client)).toBe('OK');
}, 120_000);
