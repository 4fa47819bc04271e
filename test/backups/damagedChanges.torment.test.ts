import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Random } from '../../src/foundation/base/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { readStoreFiles, StoreRefusal } from '../../src/peer/backupFiles/index.ts';
import { fetchSavedStore } from '../../src/peer/process/storeRestore/savedStore.ts';
import { type Processes, pause } from '../fixtures/peers/processes.ts';
import { backedUp, now, started } from './backedUpSystem.ts';
import { LonePeer } from './lonePeer.ts';

vi.setConfig({ testTimeout: 1_200_000 });

function clientOf(system: Processes): Redis {
  const redis = new Redis(`redis://${system.peers[0]!.redis}`);
  onTestFinished(() => redis.disconnect());
  return redis;
}

function packsIn(repository: string): string[] {
  return readdirSync(join(repository, 'data'), { recursive: true, withFileTypes: true })
    .filter((one) => one.isFile())
    .map((one) => join(one.parentPath, one.name));
}

async function largestNewPack(repository: string, work: () => Promise<unknown>): Promise<string> {
  const before = packsIn(repository);
  await work();

  return packsIn(repository)
    .filter((path) => !before.includes(path))
    .sort((a, b) => statSync(b).size - statSync(a).size)[0]!;
}

/** A pruning begins within 26 s after a round, plus the test restore of the changes, and moves data to other files. */
async function afterPruning(repository: string): Promise<void> {
  for (let quietSeconds = 0; quietSeconds < 45; await pause(1_000))
    quietSeconds = readdirSync(join(repository, 'locks')).length === 0 ? quietSeconds + 1 : 0;
}

test.each(['missing', 'damaged'])('a %s piece gives a refusal with the last time that works', async (kind) => {
  const system = await started(1);
  const { restore, exported, saveChanges, repository, key } = await backedUp(system);
  const redis = clientOf(system);
  const write = (value: string): Promise<string> =>
    largestNewPack(repository, async () => {
      await redis.mset('step', value, 'noise', new Random(Number(value)).hex(200_000));
      await saveChanges();
    });

  await afterPruning(repository);
  await write('1');
  await write('2');
  const pack = await write('3');
  await write('4');
  const at = await now();
  await write('5');

  const bytes = readFileSync(pack);
  rmSync(pack, { force: true });
  if (kind === 'damaged') writeFileSync(pack, bytes.fill(0, 1_000, 2_000));

  const spare = await LonePeer.start();
  onTestFinished(() => spare.processes.stop());
  expect(await spare.outcome(['backups', 'restore', key])).toMatchObject({
    code: 1,
    errors: expect.stringContaining('The last time before it that works is'),
  });
  await spare.selfman('backups', 'restore', key, '--allow-missing');
  expect(await spare.selfman('redis', 'GET', 'step')).toContain('2');

  const { message } = await restore(at).catch((error) => error);
  expect(await exported()).toContain('"step","value":"5"');

  const output = await restore(/last time before it that works is (\S+Z)/.exec(message)![1]!);
  expect(await exported()).toContain('"step","value":"2"');

  await restore(/To undo .* --at (\S+)/.exec(output)![1]!);
  expect(await exported()).toContain('"step","value":"5"');
});

test('the test restore finds a damaged piece, and the store is saved again (LOG-5)', async () => {
  const system = await started(1);
  const { selfman, saveChanges, repository } = await backedUp(system);
  const redis = clientOf(system);
  const report = async () => JSON.parse(await selfman('backups', '--json'));
  const patience = { timeout: 180_000, interval: 2_000 };

  await afterPruning(repository);
  const first = (await report()).changesCheck;
  expect(first).toEqual({ atMs: expect.any(Number), series: expect.any(String) });

  const pack = await largestNewPack(repository, async () => {
    await redis.set('noise', new Random(1).hex(200_000));
    await saveChanges();
  });
  writeFileSync(pack, readFileSync(pack).fill(0, 1_000, 2_000));

  await selfman('backups', 'now');
  await expect.poll(() => selfman('status').catch(String), patience).toContain('changes of the store has failed');
  expect(await selfman('backups')).toMatch(/store changes .* failed/);

  const chains = async () => new Set((await report()).snapshots.flatMap(({ chain }) => chain ?? [])).size;
  await expect.poll(chains, patience).toBe(2);

  await selfman('backups', 'now');
  await expect.poll(async () => (await report()).changesCheck.problem, patience).toBeUndefined();
});

test('a restore that could not be undone is refused, until the repository is repaired as it says (BACKUP-13)', async () => {
  const system = await started(1);
  const { selfman, restore, saveChanges, repository, key } = await backedUp(system);
  const redis = clientOf(system);

  // The next backups of the store have these keys in the same file of the repository.
  for (let i = 0; i < 40; i++) await redis.set(`noise${i}`, new Random(i).hex(200_000));
  await redis.set('step', 'early');
  await saveChanges();
  const pack = await largestNewPack(repository, async () => {
    await selfman('backups', 'now');
    await afterPruning(repository);
  });

  const at = await now();
  await redis.set('step', 'late');
  rmSync(pack);

  await expect(restore(at)).rejects.toThrow('the present state cannot be saved first');
  expect(await redis.get('step')).toBe('late');

  const env = { ...process.env, RESTIC_PASSWORD: JSON.parse(readFileSync(key, 'utf8')).password };
  await vi.waitFor(() => execFileSync('restic', ['rebuild-index', '--no-cache', '--repo', repository], { env }), {
    timeout: 120_000,
    interval: 2_000,
  });
  await selfman('backups', 'now');

  const output = await restore(at);
  expect(await redis.get('step')).toBe('early');

  await restore(/To undo .* --at (\S+)/.exec(output)![1]!);
  expect([await redis.get('step'), await redis.dbsize()]).toEqual(['late', 41]);
});

test('a pruning that removes the listed changes during a restore does not count as damage', async () => {
  const system = await started(1);
  const { selfman, saveChanges, repository: address, key } = await backedUp(system);
  const redis = clientOf(system);
  const scratch = mkdtempSync(join(tmpdir(), 'selfman-fetched-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));

  await afterPruning(address);
  await redis.set('step', 'early');
  const atMs = Date.parse(await now());
  await saveChanges();

  const recoveryFile = JSON.parse(readFileSync(key, 'utf8'));
  const repository = new Repository(recoveryFile);
  const listing = await repository.list();
  const listedChanges = listing.snapshots.filter(({ kind }) => kind === 'changes');

  await redis.set('step', 'late');
  await saveChanges();
  await selfman('backups', 'now');
  await afterPruning(address);
  const { snapshots } = await repository.list();
  expect(snapshots).not.toContainEqual(listedChanges[0]);

  // The restore had listed the snapshots before all that.
  vi.spyOn(repository, 'list').mockResolvedValueOnce(listing);
  const query = { repository, system: recoveryFile.system, atMs, scratch };
  const outcome = await fetchSavedStore({ ...query, beforeWrite: async () => undefined, selects: () => true });
  if (outcome instanceof StoreRefusal) throw outcome;

  const values = [];
  for await (const row of readStoreFiles(outcome.directory)) values.push(String(row.value));
  expect([values, outcome.damage]).toEqual([['early'], undefined]);
});
