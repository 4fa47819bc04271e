/** Real peers and restic pass the contracts of the store's backups in the hosting world. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, test } from 'vitest';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { type HostedStore, storeContract } from '../contract/hosting.ts';
import { checkRepository } from '../contract/repository.ts';
import { HostedApps } from '../fixtures/peers/hostedApps.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-store-contract-'));
let system: HostedApps;
let lastWrite = 0;

async function withCache<T>(work: (redis: Redis) => Promise<T>): Promise<T> {
  const redis = new Redis(await system.storeUrl('shop'));

  return work(redis).finally(() => redis.disconnect());
}

const store: HostedStore = {
  async write() {
    await withCache((redis) => redis.set(`write:${++lastWrite}`, ''));
    return lastWrite;
  },

  has: async (write) => (await withCache((redis) => redis.exists(`write:${write}`))) === 1,

  /** The write waits in the socket of a frozen peer. */
  async writeLate(meanwhile) {
    const peer = system.processes.peers.at(-1)!;
    const redis = new Redis(await system.storeUrl('shop', peer));
    await redis.ping();

    peer.pause();
    const write = ++lastWrite;
    const reply = redis.set(`write:${write}`, '').catch(() => undefined);
    await meanwhile().finally(() => peer.resume());

    await reply;
    redis.disconnect();
    return write;
  },

  restore: (atMs) =>
    system.selfman('restore', '--store', 'shop.cache', '--at', new Date(atMs).toISOString()).then(
      (output) => Date.parse(/To undo.* --at (\S+)/.exec(output)![1]!),
      (error) => void console.log(error.message),
    ),
};

beforeAll(async () => {
  system = await HostedApps.start();
  writeFileSync(join(folder, 'policy.yaml'), `backup:\n  repository: ${join(folder, 'restic')}\n`);
  await system.selfman('policy', 'set', join(folder, 'policy.yaml'));

  await system.deploy('shop', {
    'selfman.yaml': 'services:\n  web: { command: node main.cjs, depends_on: [cache] }\n  cache: { store: redis }\n',
    'main.cjs': 'require("node:http").createServer((_, response) => response.end("ok")).listen(process.env.PORT);',
  });
  await system.selfman('backups', 'now');
});

afterAll(async () => {
  await system?.stop();
  rmSync(folder, { recursive: true });
});

test.each(Object.entries(storeContract))('%s', { timeout: 300_000 }, (_, run) => run(store));

test('restic keeps, lists and removes snapshots', () => {
  const own = mkdtempSync(join(folder, 'restic-'));

  return checkRepository(new Repository({ address: join(own, 'repository'), password: 'key' }), own);
});
