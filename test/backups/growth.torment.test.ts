import { execFileSync, spawn } from 'node:child_process';
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { expiredSnapshots, snapshotAt, tagsOf } from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { deadLockMs } from '../../src/management/backup/repository/limits.ts';
import { cachedSnapshots } from '../../src/management/backup/repository/snapshotCache.ts';
import { UnfinishedRuns } from '../../src/management/backup/repository/unfinishedRuns.ts';
import { database, snapshot } from '../fixtures/rigs/snapshots.ts';

const patience = { timeout: 120_000, interval: 20 };
let folder: string;
let address: string;
let source: string;

vi.setConfig({ testTimeout: 1_200_000 });

const envOf = () => ({ PATH: process.env['PATH'], RESTIC_REPOSITORY: address, RESTIC_PASSWORD: 'ab' });
const restic = (...words: string[]) =>
  String(execFileSync('restic', ['--no-cache', '--no-lock', ...words], { env: envOf() }));
const peer = (name: string) => new Repository({ address, password: 'ab' }, { cache: join(folder, name) });
const locks = () => readdirSync(join(address, 'locks')).filter((name) => name.length === 64);

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-growth-'));
  address = join(folder, 'restic');
  source = join(folder, 'source');
  mkdirSync(source);
  writeFileSync(join(source, 'note'), 'old');
  await peer('a').prepare();
});

afterEach(() => rmSync(folder, { recursive: true }));

/** Adds files to the repository as restic writes them, which would take it a second for each. */
function addFiles(kind: 'snapshots' | 'locks', documents: readonly object[]): void {
  const { encrypt, mac } = JSON.parse(restic('cat', 'masterkey'));
  const [key, k, r] = [encrypt, mac.k, mac.r].map((text) => Buffer.from(text, 'base64'));

  for (const document of documents) {
    const nonce = randomBytes(16);
    const sealed = createCipheriv('aes-256-ctr', key!, nonce).update(JSON.stringify(document));
    const tag = poly1305(sealed, r!, createCipheriv('aes-128-ecb', k!, null).update(nonce));

    const file = Buffer.concat([nonce, sealed, tag]);
    writeFileSync(join(address, kind, createHash('sha256').update(file).digest('hex')), file);
  }
}

/** RFC 8439, 2.5. */
function poly1305(message: Buffer, r: Buffer, s: Buffer): Buffer {
  const numberOf = (bytes: Buffer) => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
  const factor = numberOf(r) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;

  let sum = 0n;
  for (let i = 0; i < message.length; i += 16)
    sum = ((sum + numberOf(Buffer.concat([message.subarray(i, i + 16), Buffer.of(1)]))) * factor) % (2n ** 130n - 5n);

  return Buffer.from(
    BigInt.asUintN(128, sum + numberOf(s))
      .toString(16)
      .padStart(32, '0'),
    'hex',
  ).reverse();
}

/** Starts a backup that holds its lock until its input ends. */
async function holdLock() {
  const child = spawn('restic', ['backup', '--no-cache', '--stdin'], {
    env: envOf(),
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const ended = once(child, 'exit');
  onTestFinished(() => void child.kill('SIGKILL'));

  await vi.waitUntil(() => locks().length > 0, patience);
  return { child, ended };
}

test('a repository with 10,000 expired snapshots restores, is pruned, and leaves the caches (BACKUP-9)', async () => {
  const { id } = await peer('a').save(snapshot(1), source);
  const first = JSON.parse(restic('cat', 'snapshot', id));
  addFiles(
    'snapshots',
    Array.from({ length: 9_999 }, (_, i) => ({ ...first, tags: tagsOf(snapshot(1, { toMs: 2 + i })) })),
  );
  writeFileSync(join(source, 'note'), 'new');
  await peer('a').save(snapshot(2, { sequence: 20_000 }), source);

  const { snapshots } = await peer('b').list();
  await peer('b').restore(snapshotAt(snapshots, 'old', database, Infinity)!.id, join(folder, 'restored'));
  expect(readFileSync(join(folder, 'restored/note'), 'utf8')).toBe('new');

  const parts = [{ ...database, check: { atMs: 0, series: '2' } }];
  const expired = expiredSnapshots(snapshots, parts, { system: 'old', keep: 1, everyMs: 1 });
  expect(expired).toHaveLength(10_000);
  expect(await peer('a').remove(expired.map((one) => one.id))).toBe(true);

  expect((await peer('b').list()).snapshots).toHaveLength(1);
  expect(await cachedSnapshots(join(folder, 'b'))).toHaveLength(1);
  expect(restic('check')).toContain('no errors');
});

test('a listing needs no room for its cache', async () => {
  await peer('a').save(snapshot(1), source);
  mkdirSync(join(folder, 'full'));
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8k', 'tmpfs', join(folder, 'full')]);

  const listing = await peer('full')
    .list(30_000)
    .finally(() => execFileSync('umount', [join(folder, 'full')]));

  expect(listing).toMatchObject({ snapshots: [{ series: '1' }], damage: undefined });
});

test('the lock of another machine with this host name stays, whatever its date (BACKUP-10)', async () => {
  const { id } = await peer('a').save(snapshot(1), source);
  const { child, ended } = await holdLock();
  const lock = JSON.parse(restic('cat', 'lock', locks()[0]!));
  child.stdin.end();
  await ended;

  // No process here has that id any more.
  addFiles('locks', [lock, { ...lock, time: '2001-01-01T00:00:00Z' }]);

  expect(await peer('a').remove([id])).toBe(false);
  expect(locks()).toHaveLength(2);
});

test('a lock that is not renewed goes, also with a date in the future', async () => {
  addFiles('locks', [{ time: '2099-01-01T00:00:00Z', exclusive: true, hostname: 'other', pid: 1 }]);

  await peer('a').removeDeadLocks(0);
  await peer('a').removeDeadLocks(deadLockMs - 1);
  expect(locks()).toHaveLength(1);

  await peer('a').removeDeadLocks(deadLockMs);
  expect(locks()).toEqual([]);
});

test('the lock of a killed run of this peer goes at once', async () => {
  const { id } = await peer('a').save(snapshot(1), source);
  expect(readdirSync(join(folder, 'a/unfinished'))).toEqual([]);

  const { child, ended } = await holdLock();
  await new UnfinishedRuns(join(folder, 'a')).add(child.pid!);
  child.kill('SIGKILL');
  await ended;

  expect(await peer('a').remove([id])).toBe(true);
});
