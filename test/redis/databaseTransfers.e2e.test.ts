import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { contentsOf } from '../fixtures/peers/keyContents.ts';
import { type Outcome, outcomeOf, Processes, portOf } from '../fixtures/peers/processes.ts';
import { type RedisServer, startRedis } from '../fixtures/peers/redisServer.ts';

const databases = [0, 3, 15];
const keys = ['same', 'list', 'log', 'set', 'hash', 'sorted'];
const longNames = [200, 200, 100_000].map((length, i) => `${'x'.repeat(length)}${i}`);
let systems: Processes[] = [];
let server: RedisServer;
let expected: unknown;

function selfman(system: Processes, ...words: string[]): Promise<Outcome> {
  return outcomeOf(process.execPath, [program, ...words, '--http', system.peers[0]!.http], { cwd: systems[0]!.folder });
}

async function using<T>(at: Processes | RedisServer, database: number, use: (client: Redis) => Promise<T>): Promise<T> {
  const client = new Redis('port' in at ? at.port : Number(portOf(at.peers[0]!.redis)), { db: database });
  return use(client).finally(() => client.disconnect());
}

function everything(at: Processes | RedisServer): Promise<unknown> {
  const read = async (client: Redis) => [
    await client.dbsize(),
    (await client.ttl('list')) > 0,
    await Promise.all(keys.map((key) => contentsOf(client, key))),
  ];
  return Promise.all(databases.map((database) => using(at, database, read)));
}

beforeAll(async () => {
  [server, ...systems] = await Promise.all([startRedis('--databases', '20'), Processes.start(1), Processes.start(1)]);
  for (const database of databases)
    await using(server, database, async (client) => {
      await (database === 3 ? client.hset('same', 'in', database) : client.set('same', database));
      await client.multi().rpush('list', 'a', database).expire('list', 1_000).xadd('log', '1-1', 'in', database).exec();
      for (const name of longNames)
        await client.multi().sadd('set', name).hset('hash', name, 1).zadd('sorted', 1, name).exec();
    });
  expected = await everything(server);
});

afterAll(async () => {
  server?.stop();
  await Promise.all(systems.map((system) => system.stop()));
});

test('an import copies all databases, and names one that has no place', async () => {
  await using(server, 17, (client) => client.set('far', 1));
  const { code, errors } = await selfman(systems[0]!, 'import', `redis://127.0.0.1:${server.port}`);
  expect(errors).toMatch(
    /^Database 17 has 1 keys.*\nCopying 6 keys of database 0, .* of database 15\.\nImported 18 keys/,
  );
  expect(code).toBe(1);
  expect(await everything(systems[0]!)).toEqual(expected);
});

test('a restore puts each database into a cell of its own', async () => {
  // The rows of this key are now stored under another one.
  await using(systems[0]!, 0, (client) => client.copy('sorted', 'copy').then(() => client.rename('copy', 'sorted')));
  await selfman(systems[0]!, 'backup', 'all.backup');
  expect(await selfman(systems[1]!, 'restore', 'all.backup')).toMatchObject({ code: 0 });
  const cellsWithKeys = async () =>
    (await systems[1]!.status())!.cells.filter((cell) => cell.keys).map((cell) => [cell.databaseRange, cell.keys]);
  await expect.poll(cellsWithKeys, { timeout: 30_000 }).toEqual([
    ['lowest .. start of database 3', 6],
    ['database 3', 6],
    ['database 15', 6],
  ]);
  expect(await everything(systems[1]!)).toEqual(expected);
  expect((await selfman(systems[1]!, 'status')).out).toMatch(/ {2}database 3 {2}/);
});

test('an export names the databases, and an import sees keys in any of them', async () => {
  await selfman(systems[0]!, 'export', 'all.jsonl');
  const lines = readFileSync(join(systems[0]!.folder, 'all.jsonl'), 'utf8').split('\n');
  expect(lines).toEqual(expect.arrayContaining(['{"key":"same","value":"0"}', '{"db":15,"key":"same","value":"15"}']));
  await using(systems[1]!, 3, (client) => client.flushall().then(() => client.set('same', 'another type')));
  expect((await selfman(systems[1]!, 'import', 'all.jsonl')).errors).toMatch(/already has 1 key\./);
  expect(await selfman(systems[1]!, 'import', 'all.jsonl', '--into-filled')).toMatchObject({ code: 0 });
  expect(await everything(systems[1]!)).toEqual(expected);
  writeFileSync(join(systems[0]!.folder, 'bad.jsonl'), '{"db":16,"key":"a","value":"b"}');
  expect((await selfman(systems[1]!, 'import', 'bad.jsonl')).errors).toMatch(/db must be a whole number from 0 to 15/);
});

test('an address with a number copies that database alone, into database 0', async () => {
  const address = `redis://127.0.0.1:${server.port}/17`;
  const { code, errors } = await selfman(systems[1]!, 'import', address, '--into-filled');
  expect([code, errors]).toEqual([0, expect.stringMatching(/^Copying database 17 into database 0.*\nImported 1 key /)]);
  expect(await using(systems[1]!, 0, (client) => client.get('far'))).toBe('1');
});

test('exported commands fill the databases of Redis', async () => {
  await server.client.flushall();
  const { out: input } = await selfman(systems[0]!, 'export', '-', '--commands');
  expect(await outcomeOf('redis-cli', ['-p', String(server.port), '--pipe'], { input })).toMatchObject({ code: 0 });
  expect(await everything(server)).toEqual(expected);
});
