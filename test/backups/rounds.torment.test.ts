import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { orThrow } from '../../src/foundation/base/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { BackupRounds } from '../../src/peer/process/backupRounds/backupRounds.ts';
import { PartBackups } from '../../src/peer/process/backupRounds/partBackups.ts';
import { SecretSeal } from '../../src/peer/process/core/secretSeal.ts';
import { Scratch } from '../../src/peer/process/repository/scratch.ts';
import { SystemRepository } from '../../src/peer/process/repository/systemRepository.ts';
import { systemRecords } from '../../src/store/records/index.ts';
import { openedRecords } from '../fixtures/store/openedRecords.ts';

/* The manager, with real records and restic. Only a video can be saved. Each test continues with what the previous one left. */
const folder = mkdtempSync(join(tmpdir(), 'selfman-rounds-'));
const files = join(folder, 'video');
const backup = { repository: join(folder, 'restic'), keep: 1, everyMs: 86_400_000, trialBytes: 2 ** 30 };
const patience = { timeout: 200_000, interval: 200 };
const stopping = new AbortController();
const video = { version: 1, bytes: 1, trials: 0 };
let root: Awaited<ReturnType<typeof openedRecords>>;
let repository: SystemRepository;
let tick: () => Promise<void>;

vi.setConfig({ testTimeout: 600_000 });

const stored = () => repository.record?.parts?.['v1'];
const listed = async () => orThrow(await repository.list()).snapshots;

async function until(isDone: () => unknown): Promise<void> {
  await vi.waitUntil(() => tick().then(isDone), patience);
}

async function publish(): Promise<void> {
  video.version++;
  await until(() => stored()?.version === String(video.version));
}

beforeAll(async () => {
  mkdirSync(files);
  writeFileSync(join(files, 'piece'), 'a');
  root = await openedRecords();

  const { records } = root;
  const seal = new SecretSeal(undefined);
  orThrow(await records.put(systemRecords.streams.at('talk'), { name: 'talk', id: 'v1', source: { kind: 'file' } }));
  repository = new SystemRepository({
    records,
    seal,
    folder,
    open: (access, options) => new Repository(access, options),
    systemId: () => 'one',
  });

  const entry = { status: () => Promise.reject(new Error('no cell answers')) };
  const scratch = new Scratch(join(folder, 'scratch'));
  const init = {
    peer: 'a',
    root,
    folder,
    records,
    seal,
    entry,
    repository,
    scratch,
    signal: stopping.signal,
    authority: () => undefined,
  };
  const rounds = new BackupRounds(init);
  const videos = new PartBackups(init);

  tick = async () => {
    await repository.read();
    await rounds.reconcile({ version: 1, values: { backup } });

    const part = { kind: 'video', name: 'talk', data: 'v1', version: String(video.version) };
    const work = { provide: (save) => save(files, video.bytes), check: async () => video.trials++ };
    if (repository.order?.dueMs !== undefined) videos.follow([{ ...part, ...work }], repository.order);
  };
});

afterAll(async () => {
  stopping.abort();
  await root.close();
  rmSync(folder, { recursive: true, maxRetries: 10 });
});

test('a verified backup replaces one with a date in the future', async () => {
  const now = Date.now;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 300 * 86_400_000);
  await until(() => stored()?.check);
  clock.mockRestore();

  await publish();
  await until(() => stored()!.check!.series === String(stored()!.fullMs));
  orThrow(await repository.beginRound());
  await until(() => repository.record!.pruned!.sequence === stored()!.snapshot!.sequence);

  expect((await listed()).map(({ toMs }) => toMs <= Date.now())).toEqual([true]);
  expect(repository.record).not.toHaveProperty('expired.count');
});

test('a test restore beyond the budget waits, except in a requested round', async () => {
  video.bytes = 2 ** 29;
  await publish();
  await until(() => repository.order!.deferred!.includes('v1'));

  await publish();
  await tick();
  expect(video.trials).toBe(3);

  orThrow(await repository.beginRound());
  await until(() => video.trials === 4);
});

test('rounds go on while the wall clock stands still', async () => {
  const { dueMs } = repository.record!;
  vi.spyOn(Date, 'now').mockReturnValue(dueMs!);
  backup.everyMs = 3_000;

  await until(() => repository.record!.dueMs !== dueMs);
  vi.restoreAllMocks();
});
