import { isDeepStrictEqual } from 'node:util';
import { type ChainableCommander, Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { contentsOf } from '../fixtures/peers/keyContents.ts';
import { outcomeOf, Processes } from '../fixtures/peers/processes.ts';
import { startRedis } from '../fixtures/peers/redisServer.ts';
import { sized } from '../fixtures/size.ts';

const keyCount = sized({ small: 60_000, large: 1_000_000 });
const databases = [0, 3, 15];
const pageKeys = 1_000;
const hangMs = 3_600_000;
/** An import reads the remaining time of a key, so its expiry moves by the delay of that reply. */
const expiryShiftMsMax = 5_000;

/** The same names occur in each database, with other types. */
function keyAt(index: number): Buffer {
  return Buffer.from(`${index % 50 === 0 ? '\xff\0' : 'key'}:${index}`, 'latin1');
}

function write(batch: ChainableCommander, database: number, index: number): void {
  const key = keyAt(index);
  const items = Array.from(
    { length: index % 9_973 === 0 ? 3_000 : 1 + (index % 7) },
    (_, i) => `${database}-${index}-${i}`,
  );
  const type = (index + database) % 20;
  if (type < 3) batch.hset(key, ...items.flatMap((item, i) => [item, i]));
  else if (type < 5) batch.sadd(key, ...items);
  else if (type < 7) batch.rpush(key, ...items);
  else if (type < 9) batch.zadd(key, ...items.flatMap((item, i) => [i / 3, item]));
  else if (type > 9) batch.set(key, Buffer.alloc(index % 200, index));
  else {
    for (const [i, item] of items.entries()) batch.xadd(key, `${i + 1}-1`, 'item', item);
    batch.xgroup('CREATE', key, 'g', 0).xreadgroup('GROUP', 'g', 'ann', 'COUNT', 2, 'STREAMS', key, '>');
  }
  if (index % 3 === 0) batch.expire(key, 86_400 + index);
}

function* pages(): Generator<number[]> {
  const count = Math.ceil(keyCount / databases.length);
  for (let at = 0; at < count; at += pageKeys)
    yield Array.from({ length: Math.min(pageKeys, count - at) }, (_, i) => at + i);
}

async function isSame(key: Buffer, clients: readonly Redis[]): Promise<boolean> {
  const [source, copy] = await Promise.all(
    clients.map((client) => Promise.all([contentsOf(client, key), client.pexpiretime(key)])),
  );
  return isDeepStrictEqual(source![0], copy![0]) && Math.abs(source![1] - copy![1]) <= expiryShiftMsMax;
}

test(`a Redis with ${keyCount} keys in three databases is imported without a difference`, {
  timeout: hangMs,
}, async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const processes = await Processes.start(3);
  onTestFinished(() => processes.stop());
  await processes.untilWhole();
  for (const database of databases) {
    await server.client.select(database);
    for (const page of pages()) {
      const batch = server.client.pipeline();
      for (const index of page) write(batch, database, index);
      expect((await batch.exec())!.filter(([error]) => error !== null)).toEqual([]);
    }
  }
  const words = [program, 'import', `redis://127.0.0.1:${server.port}`, '--http', processes.peers[0]!.http];
  const outcome = await outcomeOf(process.execPath, words, { timeout: hangMs });
  console.log(outcome.errors);
  expect(outcome).toMatchObject({ code: 0 });
  const clients = [server.client, new Redis(`redis://${processes.peers[1]!.redis}`)];
  onTestFinished(() => clients[1]!.disconnect());
  for (const database of databases) {
    await Promise.all(clients.map((client) => client.select(database)));
    expect(await clients[1]!.dbsize()).toBe(await server.client.dbsize());
    for (const page of pages()) {
      const same = await Promise.all(page.map((index) => isSame(keyAt(index), clients)));
      expect(page.filter((_, i) => !same[i]).map((index) => `${index} in database ${database}`)).toEqual([]);
    }
  }
});
