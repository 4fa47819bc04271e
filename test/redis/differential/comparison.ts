import { isDeepStrictEqual } from 'node:util';
import { Redis } from 'ioredis';
import { expect } from 'vitest';
import { Random } from '../../../src/foundation/base/index.ts';
import { contentsOf, fieldExpiriesOf } from '../../fixtures/peers/keyContents.ts';
import { Processes, pause, portOf } from '../../fixtures/peers/processes.ts';
import { type RedisServer, startCurrent, startRedis } from '../../fixtures/peers/redisServer.ts';
import type { Family } from './family.ts';
import { RawConnection, type RawReply } from './rawConnection.ts';

/** The commands whose replies have no defined order, with the items that belong together. */
const unordered: Readonly<Record<string, number>> = {
  SMEMBERS: 1,
  SINTER: 1,
  SUNION: 1,
  SDIFF: 1,
  HKEYS: 1,
  HVALS: 1,
  HGETALL: 2,
};
const pipelineLengths = [1, 5, 20, 100];

/** Redis 8 from conda-forge, or Redis 7 from Debian. */
export type Reference = 'current' | 'debian';

/** Three peers and a real Redis, which get the same pipelines. */
export class Comparison {
  readonly processes: Processes;
  /** The commands whose replies were compared. */
  commandCount = 0;
  readonly #servers: Readonly<Record<Reference, RedisServer>>;
  #redis: RedisServer;

  private constructor(processes: Processes, servers: Readonly<Record<Reference, RedisServer>>) {
    this.processes = processes;
    this.#servers = servers;
    this.#redis = servers.current;
  }

  static async start(): Promise<Comparison> {
    const processes = await Processes.start(3);
    await processes.untilWhole();
    return new Comparison(processes, { current: await startCurrent('redis'), debian: await startRedis() });
  }

  async stop(): Promise<void> {
    for (const server of Object.values(this.#servers)) server.stop();
    await this.processes.stop();
  }

  /** Removes all keys, and compares with that server from now on. */
  beginWith(reference: Reference): Promise<void> {
    this.#redis = this.#servers[reference];
    return this.send(['FLUSHALL']);
  }

  get ports(): number[] {
    return this.processes.peers.map(({ redis }) => Number(portOf(redis)));
  }

  /** Sends `count` random requests. Odd seeds use protocol 3. Runs with different keys may overlap. */
  run(family: Family, seed: number, count: number): Promise<void> {
    return this.#compare(pipelinesOf(family, seed, count), seed);
  }

  /** Sends these requests one by one. */
  send(lines: readonly string[]): Promise<void> {
    return this.#compare(
      lines.map((line) => [line]),
      0,
    );
  }

  /** Makes a cell begin at the key, or not. Returns false if the system refuses that now. */
  async changeBorder(action: 'split' | 'merge', key: string): Promise<boolean> {
    const response = await fetch(`http://${this.processes.peers[0]!.http}/${action}?key=${key}`, { method: 'POST' });
    await response.text();
    return response.ok;
  }

  /** Splits cells at each key and merges them again, until the runs have ended. */
  async whileSplitting(keys: readonly string[], everyMs: number, runs: readonly Promise<void>[]): Promise<void> {
    const ended = Promise.allSettled(runs).then(() => true);
    let changes = 0;
    do {
      const action = Math.floor(changes / keys.length) % 2 === 0 ? 'split' : 'merge';
      if (await this.changeBorder(action, keys[changes % keys.length]!)) changes++;
    } while (!(await Promise.race([ended, pause(everyMs)])));

    await Promise.all(runs);
    expect(changes).toBeGreaterThan(0);
  }

  /** Compares all keys with their values and expiries. */
  async expectEqualData(): Promise<void> {
    const ours = new Redis(this.ports[0]!, '127.0.0.1');
    const theirs = this.#redis.client;
    // After a trim Redis 8 estimates `entries-read` of a group anew, while Redis 7 and Selfman count on.
    const hasReadCounts = this.#redis === this.#servers.debian;

    try {
      const keys = (await theirs.keysBuffer('*')).sort(Buffer.compare);
      expectEqual((await ours.keysBuffer('*')).sort(Buffer.compare).map(String), keys.map(String), () => 'the keys');

      for (const key of keys) {
        const read = async (client: Redis) => [
          await contentsOf(client, key, hasReadCounts),
          await client.pexpiretime(key),
          await fieldExpiriesOf(client, key),
        ];
        expectEqual(await read(ours), await read(theirs), () => `the key ${shortened(String(key))}`);
      }
    } finally {
      ours.disconnect();
    }
  }

  /** The peers take turns. */
  async #compare(pipelines: Iterable<readonly string[]>, seed: number): Promise<void> {
    const open = (port: number) => RawConnection.open(port, 2 + (seed % 2));
    const redis = await open(this.#redis.port);
    const peers = await Promise.all(this.ports.map(open));
    let turn = 0;

    try {
      for (const lines of pipelines) {
        const [ours, theirs] = await Promise.all([
          peers[turn++ % peers.length]!.pipeline(lines),
          redis.pipeline(lines),
        ]);
        for (const [i, line] of lines.entries()) {
          const where = () => `seed ${seed}, pipeline ${turn}:\n${shortened(lines.slice(Math.max(0, i - 6), i + 1))}\n`;
          expectEqual(normalized(line, ours[i]!), normalized(line, theirs[i]!), where);
        }
        this.commandCount += lines.length;
      }
    } finally {
      for (const connection of [redis, ...peers]) connection.close();
    }
  }
}

function* pipelinesOf(family: Family, seed: number, count: number): Iterable<string[]> {
  const random = new Random(seed);
  const next = family(random);
  for (let left = count; left > 0;) {
    const length = Math.min(left, random.pick(pipelineLengths));
    yield Array.from({ length }, next).flatMap((request) => request.split('\n'));
    left -= length;
  }
}

function normalized(line: string, reply: RawReply): RawReply {
  const width = unordered[line.split(' ', 1)[0]!];
  if (width === undefined || typeof reply === 'string') return reply;

  const [head, ...items] = reply;
  const groups = Array.from({ length: items.length / width }, (_, i) =>
    items.slice(i * width, (i + 1) * width).join(''),
  );
  return [head!, ...groups.sort()];
}

/** The values may have megabytes, for which a diff would take minutes. */
function expectEqual(ours: unknown, theirs: unknown, where: () => string): void {
  if (isDeepStrictEqual(ours, theirs)) return;
  expect(shortened(ours), where()).toBe(shortened(theirs));
  expect.fail(`${where()} differs in a part that is too long to show`);
}

function shortened(value: unknown): string {
  const shorten = (_key: string, one: unknown) =>
    typeof one === 'string' && one.length > 200 ? `${one.slice(0, 150)}...${one.slice(-20)}` : one;
  return JSON.stringify(value, shorten, 1).slice(0, 10_000);
}
