import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { folderFormat } from '../../src/foundation/world/real/dataFolder/folder.ts';
import { version } from '../../src/management/httpApi/index.ts';
import { connect } from '../../src/sdk/client/node/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { Processes, pause, portOf, run, until } from '../fixtures/peers/processes.ts';
import { sized } from '../fixtures/size.ts';

/** The released commits, with the feature level of each and the format that it gives its data folders. */
const releases = [
  { commit: '0e9e201', level: 0, format: 1 },
  { commit: '1c2f2605', level: 2, format: 3 },
  { commit: '5f65bcea', level: 4, format: 5 },
  { commit: '36fe1ad8', level: 9, format: 10 },
  { commit: '51815f45', level: 14, format: 15 },
  { commit: 'ed91591d3', level: 15, format: 16 },
];
const program = join(import.meta.dirname, '../../dist/cli/main.js');
const clients = 6;
/** How long a client tries to get one command done: as patient as libraries are by default. */
const timeoutMs = 20_000;

/** A client that adds elements to two sets, one in each cell, and sends again what failed: a set takes the same element once. */
class Adder {
  readonly added: string[] = [];
  readonly failed: string[] = [];
  readonly #name: string;
  readonly #addresses: readonly string[];
  #isStopping = false;
  #done: Promise<void> = Promise.resolve();

  constructor(name: string, addresses: readonly string[]) {
    this.#name = name;
    this.#addresses = addresses;
  }

  start(): void {
    this.#done = this.#live();
  }

  stop(): Promise<void> {
    this.#isStopping = true;
    return this.#done;
  }

  async #live(): Promise<void> {
    for (let i = 0; !this.#isStopping; i++) {
      const element = `${this.#name}-${i}`;
      const problem = await this.#add(i, element);
      if (problem === undefined) this.added.push(element);
      else this.failed.push(`${element}: ${problem}`);
      await pause(5);
    }
  }

  async #add(turn: number, element: string): Promise<string | undefined> {
    const endMs = performance.now() + timeoutMs;
    let problem = '';
    for (let at = turn; performance.now() < endMs; at++) {
      const [host, port] = this.#addresses[at % this.#addresses.length]!.split(':');
      const redis = new Redis({ host: host!, port: Number(port), lazyConnect: true, retryStrategy: () => null });
      redis.on('error', () => {});
      try {
        await redis.connect();
        const replies = await redis.multi().sadd('b:set', element).sadd('x:set', element).exec();
        const error = replies?.find(([thrown]) => thrown !== null)?.[0];
        if (replies !== null && error === undefined) return undefined;
        problem = String(error);
      } catch (thrown) {
        problem = String(thrown);
      } finally {
        redis.disconnect();
      }
      await pause(20);
    }
    return problem;
  }
}

async function upgrade(peer: PeerProcess): Promise<void> {
  await peer.stop();
  peer.checkout = join(import.meta.dirname, '../..');
  await peer.start();
  await run('node', [program, 'status', '--wait', '--http', peer.http]);
  expect(await peer.status()).toMatchObject({ version });
}

const formatOf = (peer: PeerProcess): number =>
  JSON.parse(readFileSync(join(peer.data, 'identity.json'), 'utf8')).format;

describe.each(sized({ small: [releases[0], releases.at(-1)], large: releases }))(
  'from commit $commit',
  ({ commit, level, format }) => {
    /** Scripts, streams, databases and `connect` were released together. */
    const hasNewCommands = level >= 4;
    let old: string;
    let processes: Processes;

    beforeAll(async () => {
      old = builtCommit(commit);
      processes = await Processes.start(0);
      processes.checkout = old;
      for (const name of ['a', 'b', 'c']) await processes.startPeer(name);
      await processes.untilWhole();
      await run('node', [join(old, 'dist/cli/main.js'), 'split', 'm', '--http', processes.peers[0]!.http]);
    }, 240_000);

    afterAll(async () => {
      await processes?.stop();
    });

    test('three released peers are upgraded one by one under load: nothing is lost, and no command fails in the end', async () => {
      const { peers } = processes;
      const addresses = peers.map(({ redis }) => redis);
      const adders = Array.from({ length: clients }, (_, i) => new Adder(`client${i}`, addresses));
      await until('the released format', async () => peers.every((peer) => formatOf(peer) === format) || undefined);
      if (!hasNewCommands)
        await expect(connect(addresses.join())).rejects.toThrow('the peer is too old for connect(). Upgrade it');
      const newCommands = ({ redis }) =>
        Promise.all(
          [
            ['EVAL', "return redis.call('incr', 'lua')", '0'],
            ['XADD', 'stream', '1-1', 'f', 'v'],
            ['SELECT', '1'],
          ].map((words) => run('redis-cli', ['-p', portOf(redis), ...words])),
        );
      const board = (command: string, ...words: string[]) =>
        run('redis-cli', ['-p', portOf(peers[0]!.redis), command, 'board', ...words]);
      await board('ZADD', ...Array.from({ length: 3_000 }, (_, i) => [String(i), `player${i}`]).flat());
      for (const adder of adders) adder.start();
      for (const peer of peers) {
        expect(peers.map(formatOf)).toEqual([format, format, format]);
        await upgrade(peer);
        // The client skips the peers that are too old for it.
        const { store, close } = await connect(addresses.toReversed().join());
        const written = await store.transact(async (tx) => {
          for (const key of ['b:peer', 'x:peer']) tx.put(key, peer.name);
        });
        expect(written).toEqual({ ok: true, value: undefined });
        await close();
        expect(await run('redis-cli', ['-p', portOf(peer.redis), 'PUBLISH', 'news', 'x'])).toBe('0\n');
        if (peer === peers[1] && !hasNewCommands) {
          for (const reply of await newCommands(peer)) expect(reply).toContain('when all peers run');
        }
      }
      await until('the new feature level', async () => {
        const reports = await Promise.all(peers.map((peer) => peer.status()));
        return reports.every((report) => report?.featureLevel === featureLevel) || undefined;
      });
      expect(await newCommands(peers[0])).toEqual(['1\n', '1-1\n', 'OK\n']);
      await pause(1_000);
      for (const adder of adders) await adder.stop();
      expect(await board('ZADD', '1', 'x'.repeat(5_000))).toBe('1\n');
      expect(await board('ZRANK', 'player2000')).toBe('2001\n');

      expect(adders.flatMap(({ failed }) => failed)).toEqual([]);
      const added = adders.flatMap((adder) => adder.added).sort();
      expect(added.length).toBeGreaterThan(100);
      for (const { redis } of peers) {
        for (const key of ['b:set', 'x:set']) {
          const words = ['-p', portOf(redis), 'SMEMBERS', key];
          expect((await run('redis-cli', words)).trim().split('\n').sort()).toEqual(added);
        }
      }
      expect(peers.map(formatOf)).toEqual([folderFormat, folderFormat, folderFormat]);
    }, 240_000);

    if (level === featureLevel) {
      test('afterwards a peer goes back to the released program, and leads with all its data', async () => {
        const peer = processes.peers.at(-1)!;
        const redis = (...words: string[]) => run('redis-cli', ['-p', portOf(peer.redis), ...words]);
        const count = await redis('SCARD', 'b:set');

        await peer.stop();
        peer.checkout = old;
        await peer.start();

        await run('node', [program, 'status', '--wait', '--http', peer.http]);
        for (const key of ['b:set', 'x:set']) await run('node', [program, 'lead', key, peer.name, '--http', peer.http]);

        expect(await redis('SCARD', 'b:set')).toBe(count);
        expect(await redis('SCARD', 'x:set')).toBe(count);
        expect(await redis('XRANGE', 'stream', '-', '+')).toBe('1-1\nf\nv\n');
        expect(await redis('EVAL', "return redis.call('incr', 'lua')", '0')).toBe('2\n');
      });

      // Only a program of a lower level is refused.
      return;
    }

    test('afterwards the released program is refused in words: with its old folder, and as a new peer', async () => {
      const [first, , last] = processes.peers;
      await last!.stop();
      last!.checkout = old;
      await expect(last!.start()).rejects.toThrow(
        `was written by a newer version (format ${folderFormat}): start it with that version`,
      );
      last!.checkout = join(import.meta.dirname, '../..');
      await last!.start();

      const words = ['start', '--name', 'd', '--data', join(processes.folder, 'd'), '--join', first!.address];
      const anywhere = ['--listen', '127.0.0.1:0', '--redis', '127.0.0.1:0', '--http', '127.0.0.1:0'];
      const start = promisify(execFile)('node', [join(old, 'dist/cli/main.js'), ...words, ...anywhere], {
        timeout: 60_000,
      });
      await expect(start).rejects.toMatchObject({
        code: 1,
        stderr: expect.stringContaining(
          `The system has been upgraded to feature level ${featureLevel}, which this program does not know`,
        ),
      });
    }, 120_000);
  },
);
