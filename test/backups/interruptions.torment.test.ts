import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { prune } from '../../src/peer/process/backupRounds/pruning.ts';
import { snapshot } from '../fixtures/rigs/snapshots.ts';

/* Work of restic that has not reached its end, in a repository on the disk. */
const folder = mkdtempSync(join(tmpdir(), 'selfman-interruptions-'));
const source = join(folder, 'source');
const cache = join(folder, 'cache');
const access = { address: join(folder, 'repository'), password: 'ab' };
const env = { PATH: process.env['PATH'], RESTIC_REPOSITORY: access.address, RESTIC_PASSWORD: access.password };
const restic = new Repository(access, { cache });

const filesIn = (name: string): string[] =>
  readdirSync(join(access.address, name), { recursive: true, encoding: 'utf8' }).filter((one) => /\w{64}$/.test(one));

beforeAll(async () => {
  mkdirSync(source);
  writeFileSync(join(source, 'file'), 'content');
  await restic.prepare();
});

afterAll(() => rmSync(folder, { recursive: true }));

test('a pruning removes the data that an unfinished one has left without snapshots (BACKUP-9)', async () => {
  const { id } = await restic.save(snapshot(1), source);
  await promisify(execFile)('restic', ['forget', '--no-cache', id], { env });
  expect(filesIn('data')).not.toEqual([]);

  const record = { expired: { count: 1, runMs: 0 } };
  const repository = { record, open: () => restic, update: async (change) => Object.assign(record, change(record)) };
  const order = { access, cache, system: 'old', dueMs: 1 };
  await prune({
    repository,
    order,
    parts: [],
    settings: { keep: 1, everyMs: 1 },
    signal: new AbortController().signal,
  });

  expect(filesIn('data')).toEqual([]);
  expect(record.expired).toBeUndefined();
});
