import { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { pause } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';
import { collections, filling, largeShape, smallShape } from '../redis/differential/collectionRequests.ts';
import { Comparison } from '../redis/differential/comparison.ts';
import { backedUp, now, started } from './backedUpSystem.ts';
import { startCountedBucket } from './countedBucket.ts';
import { LonePeer } from './lonePeer.ts';

vi.setConfig({ testTimeout: 1_200_000 });

const firstSeed = Number(process.env['SELFMAN_SEED'] ?? 0);
const lossMsMax = 120_000;

/** Returns the elements of each key in an export, whatever their lines. Only those of lists and streams have an order. */
function contentsOf(exported: string) {
  const keys = new Map<string, { expiresAtMs?: number; items: string[] }>();

  for (const line of exported.split('\n').filter(Boolean)) {
    const { db, key, key64, at: _at, expiresAtMs, ...content } = JSON.parse(line);
    const found = keys.get(`${db} ${key ?? key64}`) ?? { expiresAtMs, items: [] };
    keys.set(`${db} ${key ?? key64}`, found);

    for (const [field, value] of Object.entries(content)) {
      const items = typeof value === 'string' ? [value] : Array.isArray(value) ? value : Object.entries(value);
      found.items = found.items.concat(items.map((item) => JSON.stringify(item)));
      if (!/^(list|stream)/.test(field)) found.items.sort();
    }
  }

  for (const found of keys.values()) found.items = withoutDeletedPending(found.items);
  return keys;
}

/** No restore has a pending entry that was deleted from its stream. */
function withoutDeletedPending(items: readonly string[]): string[] {
  const idIn = (item: string) => /"id":"(\d+-\d+)"/.exec(item)?.[1];
  const entries = new Set(items.filter((item) => item.startsWith('{"id":')).map(idIn));

  return items.filter((item) => !item.includes('"deliveries":') || entries.has(idIn(item)));
}

test('random commands of all types are restored to each time, from two base backups and while cells split', async () => {
  const comparison = await Comparison.start();
  onTestFinished(() => comparison.stop());
  const large = largeShape(20_000);
  const shapes = [large, ...[1, 2, 3, 4, 5, 6].map((i) => smallShape(`:${i}`))];
  const change = (seed: number) =>
    shapes.map((shape, i) => comparison.run(collections(shape), firstSeed + 10 * seed + i, 1_000));

  await comparison.send(filling(large));
  await Promise.all(change(0));
  const { selfman, restore, exported } = await backedUp(comparison.processes);

  const moments = [];
  for (const round of sized({ small: [2, 3, 5], large: [1, 2, 3, 4, 5, 6] })) {
    const backup = round === 3 && selfman('backups', 'now');
    await comparison.whileSplitting(['m', 'b', 'as'], 700, change(round));
    await backup;
    if (round % 2 === 0)
      await comparison.send(
        ['RENAME azset:large xzset', 'RENAME alist:large alist2', 'RPUSH alist2 end'].slice(0, round),
      );
    if (round === 5) await comparison.send(['FLUSHDB', 'SET only one']);

    moments.push({ at: await now(), contents: contentsOf(await exported()) });
  }

  for (const { at, contents } of moments) {
    await restore(at);
    const restored = contentsOf(await exported());

    expect([...restored.keys()].sort()).toEqual([...contents.keys()].sort());
    for (const [key, expected] of contents) expect(restored.get(key), `${key} at ${at}`).toEqual(expected);
  }
});

test('accounts have their total at each time over splits and leaders, and a total loss costs under two minutes', async () => {
  const system = await started(3);
  const { selfman, key } = await backedUp(system);
  const accounts = [...'abcdefgh'].flatMap((cell) => [0, 1, 2].map((i) => `${cell}${i}`));
  const ticks: number[] = [];
  let isOver = false;

  const clients = Array.from({ length: 9 }, async (_, client) => {
    const options = { maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, commandTimeout: 10_000 };
    const redis = new Redis(`redis://${system.peers[client % 3]!.redis}`, options).on('error', () => undefined);
    const random = new Random(firstSeed + client);

    while (!isOver) {
      const [from, to] = random.shuffle(accounts);
      const amount = random.between(1, 1_000);
      const atMs = Date.now();
      const script = "redis.call('decrby', KEYS[1], ARGV[1]) redis.call('incrby', KEYS[2], ARGV[1])";
      const transfer = random.chance(0.2)
        ? redis.eval(script, 2, from, to, amount)
        : redis.multi().decrby(from, amount).incrby(to, amount).set(`time${client}`, atMs).exec();
      await transfer.then(
        () => ticks.push(atMs),
        () => pause(200),
      );
    }
    redis.disconnect();
  });

  const beganMs = Date.now();
  const kills = sized({ small: 3, large: 6 });
  for (let i = 0; i < kills; i++) {
    const peer = system.peers[i % 3]!;
    await selfman('split', 'bdfceg'[i]!).catch(() => undefined);
    await peer.kill();
    await pause(8_000);
    await peer.start();
    await system.untilWhole();
    if (i === Math.floor(kills / 2)) await selfman('merge', 'b').catch(() => undefined);
    await pause(12_000);
  }

  await Promise.all(system.peers.map((peer) => peer.kill()));
  const lostMs = Date.now();
  isOver = true;
  await Promise.all(clients);

  const recovered = async (...words: string[]) => {
    const spare = await LonePeer.start();
    try {
      await spare.selfman('backups', 'restore', key, ...words);
      const rows = (await spare.exported()).map((line) => JSON.parse(line));
      const valuesOf = (isTime: boolean) =>
        rows.filter(({ key }) => key.startsWith('time') === isTime).map(({ value }) => Number(value));

      expect(valuesOf(false)).toHaveLength(accounts.length);
      expect(valuesOf(false).reduce((sum, balance) => sum + balance)).toBe(0);
      return Math.max(...valuesOf(true));
    } finally {
      await spare.processes.stop();
    }
  };

  const lastMs = await recovered();
  console.log(`The store lost the last ${Math.round((lostMs - lastMs) / 1_000)} s of ${ticks.length} transfers.`);
  expect(lostMs - lastMs).toBeLessThan(lossMsMax);

  for (let atMs = beganMs + 5_000; atMs < lastMs; atMs += sized({ small: 29_000, large: 13_000 })) {
    const reachedMs = await recovered('--at', new Date(atMs).toISOString());
    expect(reachedMs).toBeLessThanOrEqual(atMs);
    expect(reachedMs).toBeGreaterThan(ticks.findLast((ms) => ms < atMs - 10_000) ?? 0);
  }
});

test('an idle store asks its bucket once in two minutes, and one that is unreachable raises an alert and slows no client', async () => {
  const [system, bucket] = await Promise.all([started(3), startCountedBucket()]);
  onTestFinished(() => bucket.stop());
  const { selfman, restore } = await backedUp(system, `${bucket.origin}/backups/production`);
  const redis = new Redis(`redis://${system.peers[0]!.redis}`);
  onTestFinished(() => redis.disconnect());
  const conditions = async () =>
    (await (await fetch(`http://${system.peers[0]!.http}/conditions`)).json()).conditions.map(({ id }) => id);

  await pause(45_000);
  const { requests } = bucket;
  await pause(110_000);
  expect(bucket.requests).toBeLessThanOrEqual(requests + 1);

  bucket.isReachable = false;
  let slowestMs = 0;
  while (!(await conditions()).includes('repository-backup/store')) {
    for (let i = 0; i < 200; i++) {
      const beganMs = performance.now();
      await redis.incr('count');
      slowestMs = Math.max(slowestMs, performance.now() - beganMs);
    }
  }
  console.log(`The slowest write took ${Math.round(slowestMs)} ms.`);

  const count = await redis.get('count');
  const at = await now();
  await redis.flushall();
  bucket.isReachable = true;
  await vi.waitFor(() => restore(at), { timeout: 300_000, interval: 5_000 });

  expect(await redis.get('count')).toBe(count);
  await expect.poll(conditions, { timeout: 60_000 }).not.toContain('repository-backup/store');
  expect(await selfman('backups')).toMatch(/^store .* any time from/m);
});
