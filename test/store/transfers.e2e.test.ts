import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { freePort, outcomeOf, Processes, pause, portOf, run, until } from '../fixtures/peers/processes.ts';
import { startCurrent } from '../fixtures/peers/redisServer.ts';

/* Data on its way into a system, and out of it. */

let processes: Processes;
let store: Redis;
const children: ChildProcess[] = [];

function shell(line: string, env: NodeJS.ProcessEnv = {}) {
  const script = `selfman() { '${process.execPath}' '${program}' "$@"; }; ${line}`;
  return outcomeOf('bash', ['-c', script], { cwd: processes.folder, env: { ...process.env, ...env } });
}

beforeAll(async () => {
  processes = await Processes.start(1);
  store = new Redis(Number(portOf(processes.peers[0]!.redis)));
});

beforeEach(() => store.flushall());

afterAll(async () => {
  store?.disconnect();
  for (const child of children) child.kill('SIGKILL');
  await processes?.stop();
});

test('a CSV file becomes hashes', async () => {
  writeFileSync(join(processes.folder, 'people.csv'), '\ufeffid;name\r\n7;"Müller; Anna"\r\n8;Ben\r\n');
  expect((await shell('selfman import people.csv --key id --prefix user:')).errors).toMatch(/Imported 2 keys/);
  expect(await store.hgetall('user:7')).toEqual({ id: '7', name: 'Müller; Anna' });
});

test('a collection of many lines counts as one key', async () => {
  await store.zadd('ranks', ...Array.from({ length: 3_500 }, (_, i) => [i, `m${i}`]).flat());
  expect((await shell('selfman export - | selfman import - --into-filled')).errors).toMatch(
    /is valid: 4 rows\.\nImported 1 key /,
  );
});

test('an import from Redis copies large collections, and names each key that does not arrive', async () => {
  const port = await freePort();
  children.push(
    spawn('redis-server', ['--port', String(port), '--bind', '127.0.0.1', '--save', '', '--requirepass', 'p@ss'], {
      stdio: 'ignore',
    }),
  );
  const source = new Redis({ port, password: 'p@ss' }).on('error', () => undefined);
  const pages = Array.from({ length: 70 }, (_, i) => String(i).padEnd(250_000, 'x'));
  await source.rpush('pages', ...pages);
  await source.zadd('ranks', '-inf', 'a', 1.5, 'b');
  await source.hset('cart', Object.fromEntries(Array.from({ length: 3_000 }, (_, i) => [`f${i}`, i])));
  await source.set(Buffer.of(0xff, 0), Buffer.of(0, 0xfe), 'EX', 1_000);
  await source.set('huge', Buffer.alloc(9 * 2 ** 20));
  await source.xadd('events', '7-1', 'a', '1');
  await source.xgroup('CREATE', 'events', 'g', '0');
  await source.xreadgroup('GROUP', 'g', 'ann', 'STREAMS', 'events', '>');
  await source.select(2);
  await source.set('elsewhere', '1');
  source.disconnect();
  const { code, errors } = await shell(`selfman import redis://:p%40ss@127.0.0.1:${port}`);
  for (const words of [/Key "huge" was not copied/, /1 key of database 2/, /Imported 6 keys/])
    expect(errors).toMatch(words);
  expect([code, errors.includes('p%40ss')]).toEqual([1, false]);
  expect([...(await store.lrange('pages', 0, 34)), ...(await store.lrange('pages', 35, -1))]).toEqual(pages);
  expect([await store.zmscore('ranks', 'a', 'b'), await store.hlen('cart')]).toEqual([['-inf', '1.5'], 3_000]);
  expect(await store.xreadgroup('GROUP', 'g', 'ann', 'STREAMS', 'events', '0')).toEqual([
    ['events', [['7-1', ['a', '1']]]],
  ]);
  expect(await store.getBuffer(Buffer.of(0xff, 0))).toEqual(Buffer.of(0, 0xfe));
  expect(await store.ttl(Buffer.of(0xff, 0))).toBeGreaterThan(800);
});

test('expiring fields and a key of 64 KiB survive an import, an export and a backup, and so do functions a backup', async () => {
  const source = await startCurrent('redis');
  onTestFinished(source.stop);

  const key = 'k'.repeat(64 * 1024);
  await source.client.call('HSETEX', key, 'EX', 5_000, 'FIELDS', 1, 'brief', 1);
  await source.client.hset(key, 'lasting', 2);
  await store.function('LOAD', "#!lua name=lib\nredis.register_function('f', function() return 7 end)");

  const expectHash = async () => {
    const [brief, lasting] = (await store.call('HTTL', key, 'FIELDS', 2, 'brief', 'lasting')) as number[];
    expect([Math.round(brief / 1_000), lasting, await store.hlen(key)]).toEqual([5, -1, 2]);
    await store.flushall();
  };

  expect(await shell(`selfman import redis://127.0.0.1:${source.port}`)).toMatchObject({ code: 0 });
  await store.call('HSETEX', key, 'PX', 1, 'FIELDS', 1, 'gone', 3);
  await shell('selfman export fields.jsonl && selfman backup fields.backup');
  await expectHash();

  expect(await shell('selfman import fields.jsonl')).toMatchObject({ code: 0 });
  await expectHash();

  await store.function('FLUSH');
  expect(await shell('selfman restore fields.backup --with-system')).toMatchObject({ code: 0 });
  await expectHash();
  await expect.poll(() => store.fcall('f', 0).catch(String)).toBe(7);
});

test('a long backup is restored from a pipe without a second copy, and one that is cut says what was written', async () => {
  for (let i = 0; i < 80; i++) await store.set(`large:${i}`, Buffer.alloc(2 ** 20, i));
  await shell('selfman backup all.backup');
  await store.flushall();
  const withFullDisk = { TMPDIR: '/nonexistent' };
  expect((await shell('head -c 1000000 all.backup | selfman restore -', withFullDisk)).errors).toMatch(
    /is incomplete.* Nothing was written/,
  );
  expect(await store.dbsize()).toBe(0);
  const cut = await shell('head -c 75000000 all.backup | selfman restore -', withFullDisk);
  expect(cut).toMatchObject({
    code: 1,
    errors: expect.stringMatching(/is incomplete: .*\. At least \d+ keys have been written.*--into-filled/),
  });
  expect(await shell('cat all.backup | selfman restore - --into-filled', withFullDisk)).toMatchObject({ code: 0 });
  expect([await store.dbsize(), (await store.getBuffer('large:79'))?.equals(Buffer.alloc(2 ** 20, 79))]).toEqual([
    80,
    true,
  ]);
  expect((await shell('yes | selfman restore -', withFullDisk)).errors).toMatch(/is not a backup/);
  expect((await shell('yes | selfman import -', withFullDisk)).errors).toMatch(/at least 10000 invalid rows/);
});

test('selfman watch does not grow while its reader stalls, and reports what it has missed', async () => {
  const watch = spawn(process.execPath, [program, 'watch', 'key:'], { cwd: processes.folder });
  children.push(watch);
  await until('the watch', async () => (await store.set('key:0', '0')) && (watch.stdout.read() ?? undefined));
  const megabytes = (): number =>
    Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${watch.pid}/status`, 'utf8'))![1]) / 1_024;
  const before = megabytes();
  const load = ['-t', 'set', '-n', '2000', '-d', '100000', '-r', '100', '-c', '4', '-q'];
  await run('redis-benchmark', ['-p', portOf(processes.peers[0]!.redis), ...load], 100_000);
  await pause(1_000);
  expect(megabytes() - before).toBeLessThan(60);
  let hasMissed = false;
  watch.stdout.on('data', (chunk) => {
    hasMissed ||= chunk.includes('"kind":"missed"');
  });
  await until('the report', async () => hasMissed || undefined);
});
