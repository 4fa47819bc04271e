import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { encodeCatalog } from '../../src/management/backup/bucket/catalog.ts';
import { listStates, Protector, servePast } from '../../src/management/backup/bucket/index.ts';
import { storePart } from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { sized } from '../fixtures/size.ts';
import { type BucketServer, type CountedBucket, startCountedBucket } from './countedBucket.ts';
import { LockedBucket } from './lockedBucket.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-locks-'));
const dayMs = 86_400_000;
const protectMs = 14 * dayMs;
const password = 'ab';
let server: CountedBucket;

afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the content of the new snapshot. */
async function save({ address }: LockedBucket): Promise<string> {
  const source = mkdtempSync(join(folder, 'source-'));
  const content = randomBytes(1_000).toString('hex');
  writeFileSync(join(source, 'file'), content);

  const atMs = Date.now();
  const label = { ...storePart, system: 's', series: String(atMs), fromMs: atMs, toMs: atMs, bytes: 1 };
  await new Repository({ address, password }).save(label, source);
  return content;
}

async function newRepository(name: string, hasLocks?: boolean): Promise<LockedBucket> {
  const bucket = await LockedBucket.create(server, name, hasLocks);
  await new Repository({ address: bucket.address, password }).prepare();
  return bucket;
}

/** Returns a time that lies between all earlier and all later requests, also in whole seconds. */
async function quietMoment(): Promise<number> {
  await pause(1_100);
  const atMs = Date.now();
  await pause(1_100);
  return atMs;
}

/** Returns the contents of all snapshots, the newest first. */
async function contentsAt({ address }: LockedBucket, bucketAt: number | string): Promise<string[]> {
  const repository = new Repository({ address, password, bucketAt });
  const contents: string[] = [];

  for (const { id } of (await repository.list()).snapshots) {
    const target = mkdtempSync(join(folder, 'target-'));
    await repository.restore(id, target);
    contents.push(readFileSync(join(target, 'file'), 'utf8'));
  }
  return contents;
}

describe.each(sized<BucketServer[]>({ small: ['seaweedfs'], large: ['seaweedfs', 'minio'] }))('%s', (kind) => {
  beforeAll(async () => {
    server = await startCountedBucket(kind);
  }, 900_000);

  afterAll(() => server?.stop());

  afterEach(() => {
    server.leadMs = 0;
    vi.useRealTimers();
  });

  test('each protected state can be read after a key has destroyed all that it can (BACKUP-14, BACKUP-17)', async () => {
    const bucket = await newRepository('states');
    const repository = new Repository({ address: bucket.address, password });
    const protector = new Protector(bucket.address);
    const older = await save(bucket);
    const first = await protector.protect(protectMs, undefined);
    const firstMs = await quietMoment();

    // restic still removes its locks and old backups.
    const [expired] = (await repository.list()).snapshots;
    const newer = await save(bucket);
    expect(await repository.remove([expired!.id])).toBe(true);
    const second = await protector.protect(protectMs, first.catalog);

    await save(bucket);
    await pause(2_000);
    expect(await bucket.destroy()).toBeGreaterThan(0);

    await expect(repository.list()).rejects.toThrow();
    expect(await contentsAt(bucket, firstMs)).toEqual([older]);
    expect(await contentsAt(bucket, second.catalog)).toEqual([newer]);
    await expect(contentsAt(bucket, first.atMs - dayMs)).rejects.toThrow('has no repository of');
    expect(await contentsAt(bucket, Date.now())).toEqual([newer]);
    await expect(contentsAt(bucket, '0'.repeat(20))).rejects.toThrow('has no state');
    await expect(contentsAt(bucket, Date.now() + dayMs)).rejects.toThrow('in the future');
  });

  test('an earlier state can be read after its locks were renewed (BACKUP-17)', async () => {
    const bucket = await newRepository('renewals');
    const protector = new Protector(bucket.address);
    const older = await save(bucket);
    const first = await protector.protect(protectMs, undefined);
    const firstMs = await quietMoment();

    await save(bucket);
    const { untilMs } = await protector.protect(2 * protectMs, first.catalog);
    expect(await bucket.lockEndMsOf('config')).toBe(untilMs);
    expect(await contentsAt(bucket, firstMs)).toEqual([older]);

    await bucket.extendLocks(untilMs + dayMs);
    expect(await contentsAt(bucket, first.catalog)).toEqual([older]);
  });

  test('backdated junk and a forged catalog do not replace a state (BACKUP-17)', async () => {
    const bucket = await newRepository('forgeries');
    const content = await save(bucket);
    const { catalog, untilMs } = await new Protector(bucket.address).protect(protectMs, undefined);
    const atMs = await quietMoment();

    // MinIO takes the date of a version from this header.
    const backdated = { 'x-minio-source-mtime': new Date(atMs - 1).toISOString() };
    const forged = await encodeCatalog({ atMs, untilMs, files: [] });
    await bucket.overwriteAll(false, backdated);
    await bucket.send('PUT', '/production/selfman-catalog', forged.subarray(0, -1), backdated);
    expect(await contentsAt(bucket, atMs)).toEqual([content]);

    await bucket.send('PUT', '/production/selfman-catalog', forged);
    await expect(contentsAt(bucket, atMs)).rejects.toThrow('may be forged');
    expect((await listStates(bucket.address)).map(({ id }) => id)).toContain(catalog);

    await bucket.send('PUT', '/production/selfman-catalog', forged, backdated);
    expect(await contentsAt(bucket, catalog)).toEqual([content]);
  });

  test('a pass reports the time at which it has listed the snapshots', async () => {
    const bucket = await newRepository('times');
    const { requests } = server;
    const pass = new Protector(bucket.address).protect(protectMs, undefined);

    // The clock of the bucket jumps after the listing.
    await vi.waitUntil(() => server.requests > requests + 2, { interval: 1, timeout: 60_000 });
    server.leadMs = 30_000;
    expect((await pass).atMs).toBeLessThanOrEqual(Date.now());
  });

  test('a wrong clock sets no longer lock (BACKUP-15)', async () => {
    const bucket = await newRepository('clocks');
    const trueMs = Date.now();

    server.leadMs = 3_650 * dayMs;
    await expect(new Protector(bucket.address).protect(protectMs, undefined)).rejects.toThrow('far ahead');
    server.leadMs = 0;
    expect(await bucket.lockEndMsOf('config')).toBeNaN();

    vi.setSystemTime(trueMs + 3_650 * dayMs);
    await new Protector(bucket.address).protect(protectMs, undefined);
    vi.useRealTimers();

    expect(await bucket.lockEndMsOf('config')).toBeGreaterThan(trueMs + protectMs);
    expect(await bucket.lockEndMsOf('config')).toBeLessThanOrEqual(Date.now() + 1.5 * protectMs);
  });

  test('another manager locks nothing again, and a shorter setting leaves longer locks', async () => {
    const bucket = await newRepository('managers');
    await save(bucket);
    const { catalog, untilMs } = await new Protector(bucket.address).protect(protectMs, undefined);

    const successor = new Protector(bucket.address);
    expect(await successor.protect(protectMs, catalog)).toMatchObject({ catalog, untilMs });

    server.requests = 0;
    await successor.protect(protectMs, catalog);
    expect(server.requests).toBe(1);

    expect((await successor.protect(dayMs, catalog)).untilMs).toBeLessThan(untilMs);
    expect(await bucket.lockEndMsOf('config')).toBe(untilMs);
  });

  test('a bucket without Object Lock is found out (BACKUP-16), and its versions can still be read', async () => {
    await expect(new Protector(`${server.origin}/backups/first`).protect(protectMs, undefined)).rejects.toThrow(
      'keeps no versions',
    );

    const bucket = await newRepository('versions', false);

    // SeaweedFS accepts and reports a lock there, and does not enforce it.
    await expect(new Protector(bucket.address).protect(protectMs, undefined)).rejects.toThrow(
      kind === 'seaweedfs' ? 'has deleted a locked object' : 'cannot set an Object Lock',
    );

    const content = await save(bucket);
    const atMs = await quietMoment();
    await bucket.overwriteAll(true);
    expect(await contentsAt(bucket, atMs)).toEqual([content]);
  });

  test('a repository with more files than a page is locked, and served only for reading with its secret', async () => {
    const bucket = await newRepository('pages');
    const names = Array.from({ length: 1_010 }, (_, i) => `data/00/${String(i).padStart(64, '0')}`);
    for (const name of names) await bucket.send('PUT', `/production/${name}`, 'pack');

    const { catalog, untilMs } = await new Protector(bucket.address).protect(protectMs, undefined);
    expect(await bucket.lockEndMsOf(names.at(-1)!)).toBe(untilMs);

    const past = await servePast(bucket.address, catalog);
    const { origin, username, password: secret } = new URL(past.address.slice('rest:'.length));
    const headers = { authorization: `Basic ${btoa(`${username}:${secret}`)}` };
    try {
      expect(await (await fetch(`${origin}/data/`, { headers })).json()).toHaveLength(names.length);
      expect((await fetch(`${origin}/config`)).status).toBe(401);
      expect((await fetch(`${origin}/config`, { method: 'DELETE', headers })).status).toBe(403);
    } finally {
      past.close();
    }
  });
});
