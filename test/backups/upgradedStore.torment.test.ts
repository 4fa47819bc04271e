import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { featureLevel } from '../../src/foundation/membership/index.ts';
import { builtCommit } from '../fixtures/builtCommit.ts';
import { Processes, pause } from '../fixtures/peers/processes.ts';
import { backedUp, now } from './backedUpSystem.ts';
import { LonePeer } from './lonePeer.ts';

const accounts = [...'abcd'].flatMap((cell) => [0, 1, 2].map((i) => `${cell}${i}`));
const library = "#!lua name=late\nredis.register_function('greet', function() return 'hello' end)";
const patience = { timeout: 180_000, interval: 1_000 };

/** Moves money between accounts in two cells until the returned function is called. */
function startTransfers(system: Processes): () => Promise<unknown> {
  let isOver = false;

  const clients = system.peers.map(async (peer, seed) => {
    const options = { maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false, commandTimeout: 10_000 };
    const redis = new Redis(`redis://${peer.redis}`, options).on('error', () => undefined);
    const random = new Random(seed);

    while (!isOver) {
      const [from, to] = random.shuffle(accounts);
      const amount = random.between(1, 1_000);
      const transfer = redis.multi().decrby(from, amount).incrby(to, amount).exec();
      await transfer.catch(() => pause(200));
      await pause(10);
    }
    redis.disconnect();
  });

  return () => {
    isOver = true;
    return Promise.all(clients);
  };
}

test('after an upgrade from 36fe1ad8 under load, the store can be restored to any time, and recovered with its functions', async () => {
  const system = await Processes.start(0);
  onTestFinished(() => system.stop());
  system.checkout = builtCommit('36fe1ad8');
  for (const name of ['a', 'b', 'c']) await system.startPeer(name);
  await system.untilWhole();

  const { selfman, restore, saveChanges, key } = await backedUp(system);
  await selfman('split', 'c');
  const stopTransfers = startTransfers(system);
  onTestFinished(stopTransfers);

  for (const peer of system.peers) {
    await peer.stop();
    peer.checkout = join(import.meta.dirname, '../..');
    await peer.start();
    await system.untilWhole();

    if (peer === system.peers[0])
      await expect(selfman('restore', '--store', 'local', '--at', '1s', '--http', peer.http)).rejects.toThrow(
        'some peers run an earlier version',
      );
  }

  // No command begins the change log.
  const partOf = async (kind: string) =>
    (await (await fetch(`http://${system.peers[0]!.http}/backups`)).json()).parts.find((part) => part.kind === kind);
  await expect.poll(async () => (await system.status())?.featureLevel, patience).toBe(featureLevel);
  await expect.poll(async () => (await partOf('store')).isContinuous, patience).toBe(true);

  const underLoad = await now();
  await pause(2_000);
  await stopTransfers();

  const redis = new Redis(`redis://${system.peers[0]!.redis}`).on('error', () => undefined);
  onTestFinished(() => redis.disconnect());
  const last = await redis.mget(accounts);

  await restore(underLoad);
  const restored = await redis.mget(accounts);
  expect(restored).not.toEqual(last);
  expect(restored.reduce((sum, balance) => sum + Number(balance), 0)).toBe(0);

  await redis.function('LOAD', library);
  const loadedMs = Date.now();
  await expect.poll(async () => (await partOf('system')).savedMs, patience).toBeGreaterThan(loadedMs);
  await saveChanges();
  await Promise.all(system.peers.map((peer) => peer.kill()));

  const spare = await LonePeer.start();
  onTestFinished(() => spare.processes.stop());
  await spare.selfman('backups', 'restore', key);

  const recovered = new Redis(`redis://${spare.processes.peers[0]!.redis}`);
  onTestFinished(() => recovered.disconnect());
  expect(await recovered.mget(accounts)).toEqual(restored);
  expect(await recovered.fcall('greet', 0)).toBe('hello');
}, 1_200_000);
