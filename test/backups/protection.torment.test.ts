import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { ask } from '../fixtures/peers/hostedApps.ts';
import { sized } from '../fixtures/size.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { type CountedBucket, startCountedBucket } from './countedBucket.ts';
import { LockedBucket } from './lockedBucket.ts';
import { LonePeer } from './lonePeer.ts';

/* A system loses its machine, and its key destroys the bucket. Each test continues with what the previous one left. */
const folder = mkdtempSync(join(tmpdir(), 'selfman-protection-'));
const key = join(folder, 'recovery.json');
const protect = '1 min';
let server: CountedBucket;
let bucket: LockedBucket;
let peer: LonePeer;
let keys: string[];
let bucketAt: string;

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

async function request(path: string, body?: string): Promise<string> {
  const [{ ingresses }] = await peer.json('/apps');
  return ask(ingresses[0].address, 'notes', path, body === undefined ? 'GET' : 'POST', body);
}

beforeAll(async () => {
  server = await startCountedBucket(sized({ small: 'seaweedfs', large: 'minio' }));
  bucket = await LockedBucket.create(server, 'locked');
  peer = await LonePeer.start();
});

afterAll(async () => {
  await peer?.processes.stop();
  await server?.stop();
  rmSync(folder, { recursive: true });
});

test('status and backups say that a bucket does not protect (BACKUP-16)', async () => {
  await peer.setPolicy({ backup: { repository: `${server.origin}/backups/production`, protect } });

  await eventually(async () => {
    expect(await peer.selfman('status')).toMatch(/backups are not protected: .*no Object Lock/);
  }, 120_000);
  expect(await peer.selfman('backups')).toMatch(/backups are not protected: .*no Object Lock/);
});

test('backups stay protected after their first locks have ended (BACKUP-14)', async () => {
  await peer.selfman('deploy', join(import.meta.dirname, '../fixtures/testBed/notes'));
  await request('/notes', 'old');
  await peer.selfman('redis', 'SET', 'old', 'x'.repeat(100_000));
  await peer.setPolicy({ backup: { repository: bucket.address, protect } });
  await peer.selfman('backups', 'now');
  writeFileSync(key, await peer.selfman('backups', 'key'));
  const { untilMs } = (await peer.json('/backups')).protection;

  await request('/notes', 'new');
  await peer.selfman('redis', 'SET', 'new', 'y');
  keys = await peer.exported();
  await peer.selfman('backups', 'now');
  await pause(untilMs + 1_000 - Date.now());

  bucketAt = /are protected as state (\w+)/.exec(await peer.selfman('status'))![1]!;
});

test('the whole system is recovered after its key has destroyed all that it can (BACKUP-17)', async () => {
  await peer.processes.stop();
  await pause(2_000);
  expect(await bucket.destroy()).toBeGreaterThan(0);

  peer = await LonePeer.start();
  expect(await peer.outcome(['backups', 'restore', key, '--take-over'])).toMatchObject({ code: 1 });
  expect(await peer.selfman('backups', '--key', key, '--bucket-states')).toContain(bucketAt);
  expect(await peer.selfman('backups', '--key', key, '--bucket-at', '0s')).toContain('all parts');

  const output = await peer.selfman('backups', 'restore', key, '--take-over', '--bucket-at', bucketAt);
  expect(output).toContain('makes no backups yet');

  expect(await peer.exported()).toEqual(keys);
  for (const path of ['/notes', '/lines'])
    await eventually(async () => expect(await request(path)).toMatch(/\["old", ?"new"\]/));
});

test('the recovered system backs up to a new path', async () => {
  await peer.setPolicy({ backup: { repository: `${bucket.address}-2`, protect } });

  expect(await peer.selfman('backups', 'now')).toMatch(/production-2\nThe backups up to \S+ are protected/);
});
