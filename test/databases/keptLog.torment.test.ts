import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { logReleaseMs } from '../../src/apps/runner/postgres/limits.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { hideRepository } from '../backups/missingRepository.ts';
import { DataRunners, patience } from '../fixtures/rigs/dataRunners.ts';
import { bytesIn, pathsIn } from './databaseSystem.ts';

/* A small database on two runners, with a backup folder. Each test continues with what the previous one left. */
const runners = new DataRunners(['a', 'b']);
const backups = join(runners.folder, 'backups');
const logBytesMax = 200_000_000;
const heldQuery = 'select pg_current_wal_lsn() - restart_lsn from pg_replication_slots';

vi.setConfig({ testTimeout: 900_000, hookTimeout: 600_000 });

const logBytesOn = (name: string): number => bytesIn(join(runners.ownOf(name), runners.record.lineage, 'pg_wal'));
const serviceLogOn = (name: string): string => readFileSync(join(runners.folder, name, 'apps/run/shop.db/log'), 'utf8');

/** Each turn fills a segment. */
async function writeLog(segments: number): Promise<void> {
  for (let i = 0; i < segments; i++)
    await runners.sql("select pg_logical_emit_message(true, 'a', repeat('x', 16000000))");
}

beforeAll(async () => {
  mkdirSync(backups);
  runners.places = { backup: { folder: backups, everyMs: 86_400_000, keep: 2 } };
  await runners.untilWhole();

  const isVerified = (chain: string) => pathsIn(chain, /^base-/).some((base) => existsSync(join(base, 'verified')));
  await vi.waitUntil(() => pathsIn(join(backups, 'shop.db'), /\d$/).some(isVerified), patience);
});

afterAll(() => runners.stop());

test('a small database keeps at most 200 MB of log while its standby and its archive follow (PG-11)', async () => {
  await writeLog(24);

  await expect.poll(() => Math.max(logBytesOn('a'), logBytesOn('b')), patience).toBeLessThan(logBytesMax);
  expect(pathsIn(join(backups, 'shop.db'), /\d$/)).toHaveLength(1);
});

test('a standby that was away catches up from the log, which then goes', async () => {
  runners.stopped = ['b'];
  await vi.waitUntil(() => runners.state()?.standbys.length === 0, patience);
  await writeLog(20);
  expect(logBytesOn('a')).toBeGreaterThan(logBytesMax);

  runners.stopped = [];
  await runners.untilWhole();

  await expect.poll(() => logBytesOn('a'), patience).toBeLessThan(logBytesMax);
  expect(serviceLogOn('b').match(/Copying the database/g)).toHaveLength(1);
});

test('after a failover the former primary has no slot, and both keep little log', async () => {
  runners.change({ primary: 'b', term: 2, origin: '' });
  await runners.untilWhole();
  await writeLog(24);

  await expect.poll(() => Math.max(logBytesOn('a'), logBytesOn('b')), patience).toBeLessThan(logBytesMax);
  expect(pathsIn(join(runners.ownOf('a'), runners.record.lineage, 'pg_replslot'))).toEqual([]);
});

test('the log stays until the repository has it, and then goes (PG-11)', async () => {
  const access = { address: join(runners.folder, 'repository'), password: 'ab' };
  await new Repository(access).prepare();
  runners.places = { repository: { access, cache: join(runners.folder, 'cache'), system: 'old', dueMs: 1 } };
  await vi.waitUntil(() => runners.state('a')?.repository?.check, patience);

  const bringBack = hideRepository(access.address);
  await writeLog(16);
  await vi.waitUntil(() => runners.state('a')!.repository!.problem, patience);
  await pause(3 * logReleaseMs);
  expect(Number(await runners.sql(heldQuery))).toBeGreaterThan(logBytesMax);

  bringBack();
  await expect.poll(() => logBytesOn('b'), patience).toBeLessThan(logBytesMax);
});
