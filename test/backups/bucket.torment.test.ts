import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { writeLocalCopy } from '../../src/apps/runner/index.ts';
import { Protector } from '../../src/management/backup/bucket/index.ts';
import {
  expiredSnapshots,
  isChecked,
  protectionPauseMs,
  type RepositoryAccess,
} from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { DataRunners, patience } from '../fixtures/rigs/dataRunners.ts';
import { database } from '../fixtures/rigs/snapshots.ts';
import { type CountedBucket, startCountedBucket } from './countedBucket.ts';
import { LockedBucket } from './lockedBucket.ts';

/* A runner backs a database up to a bucket, and to a folder. Each test continues with what the previous one left. */
const runners = new DataRunners(['a']);
const hourMs = 3_600_000;
/** A new server is not idle before this time: autovacuum analyzes its catalogs, which takes transactions. */
const firstAutovacuumMs = 90_000;
const cache = join(runners.folder, 'cache');
let bucket: CountedBucket;
let access: RepositoryAccess;
let skippedMs = 0;

vi.setConfig({ testTimeout: 1_500_000, hookTimeout: 900_000 });

const saved = () => runners.state()?.repository;

async function runRound(dueMs: number): Promise<void> {
  runners.places = { ...runners.places, repository: { access, cache, system: 'old', dueMs } };
  await vi.waitUntil(() => saved()?.round === dueMs && isChecked(saved()!), patience);
  expect(saved()!.check!.problem).toBeUndefined();
}

/** Moves the monotonic clock on, and lets the archiver take some steps. */
async function skip(ms: number): Promise<void> {
  skippedMs += ms;
  await pause(1_500);
}

async function prune(): Promise<void> {
  const repository = new Repository(access, { cache });
  const { snapshots } = await repository.list();
  const parts = [{ ...database, check: saved()!.check }];
  const ids = expiredSnapshots(snapshots, parts, { system: 'old', keep: 7, everyMs: 24 * hourMs }).map(({ id }) => id);

  await vi.waitUntil(() => repository.remove(ids), patience);
  await repository.list();
}

beforeAll(async () => {
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs);

  bucket = await startCountedBucket();
  access = { address: (await LockedBucket.create(bucket, 'locked')).address, password: 'ab' };
  await new Repository(access).prepare();

  runners.places = { backup: { folder: runners.folder, everyMs: 1_000 * hourMs, keep: 2 } };
  await runners.untilWhole();
  await runners.sql('create table orders as select 1 as n');
  await pause(firstAutovacuumMs);
  await runRound(1);
});

afterAll(async () => {
  await runners.stop();
  await bucket?.stop();
});

test('a probe takes one request, and fails for a path without a repository (BACKUP-21)', async () => {
  const { requests } = bucket;
  await new Repository(access).probe(false);
  expect(bucket.requests).toBe(requests + 1);

  await expect(new Repository({ ...access, address: `${access.address}-gone` }).probe(false)).rejects.toThrow();
});

test.each(['', '?region=us-east-1'])('a bucket that does not exist is not created, with "%s"', async (query) => {
  const mistyped = new Repository({ ...access, address: `${bucket.origin}/bakups/production${query}` });

  await expect(mistyped.prepare()).rejects.toThrow('its bucket does not exist');
});

test('an idle database makes at most 1,000 requests a day, with its round, prunings and locks (PG-12)', async () => {
  const protectMs = 14 * 24 * hourMs;
  const protector = new Protector(access.address);
  let { catalog } = await protector.protect(protectMs, undefined);

  bucket.requests = 0;
  await runRound(2);

  for (let hours = 2; hours <= 24; hours += 2) {
    const { sequence } = saved()!;
    await skip(hourMs);
    await skip(hourMs / 2);
    expect(saved()).toMatchObject({ sequence });

    await skip(hourMs / 2);
    await vi.waitUntil(() => saved()!.sequence !== sequence, patience);
    if (hours % 6 === 0) await prune();

    for (let ms = 0; ms < 2 * hourMs; ms += protectionPauseMs(protectMs))
      ({ catalog } = await protector.protect(protectMs, catalog));
  }

  console.log(`${bucket.requests} requests in a day`);
  expect(bucket.requests).toBeLessThanOrEqual(1_000);
});

test('a change is uploaded in the minute after the last upload', async () => {
  const { sequence } = saved()!;
  await runners.sql('insert into orders values (2)');

  await skip(50_000);
  await vi.waitUntil(() => saved()!.sequence !== sequence, patience);
});

test('without its archiver, a restore names the last time that it can prove', async () => {
  const source = { name: 'shop.db', owners: ['d1'], ancestors: [] };
  const [newest] = (await new Repository(access).list()).snapshots;
  const directory = join(runners.folder, 'copy');
  const atMs = Date.now();

  await expect(writeLocalCopy(new Repository(access), source, atMs, directory)).rejects.toThrow(
    `The nearest before it is ${new Date(newest!.toMs).toISOString()}`,
  );

  // The archiver has reported that nothing has changed since then.
  expect(await writeLocalCopy(new Repository(access), source, atMs, directory, atMs)).toMatchObject({
    atMs: newest!.toMs,
  });
  expect(readFileSync(join(directory, 'postgresql.conf'), 'utf8')).toContain(`xid = '${newest!.markXid}'`);
});

test('with its archiver, an idle database is restored to any time', async () => {
  runners.places = { repository: runners.places.repository };
  await pause(1_000);

  expect(await runners.restore(Date.now())).toMatchObject({ problem: '' });
  expect(await runners.sql('select count(*) from orders')).toBe('2');
});

test('a listing completes as long as snapshots keep arriving', async () => {
  runners.places = {};
  const repository = new Repository(access);
  const { snapshots } = await repository.list();
  const [newest] = snapshots;
  for (let i = snapshots.length; i < 26; i++) await repository.save(newest!, join(runners.folder, 'copy/pg_xact'));

  // restic reads five at a time, so it needs at least 30 s.
  bucket.delayMs = 5_000;
  onTestFinished(() => void Object.assign(bucket, { delayMs: 0 }));

  await expect(repository.list(3_000)).rejects.toThrow('does not answer');
  expect((await repository.list(20_000)).snapshots.length).toBeGreaterThan(25);
});
