import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageCacheIdleMsMax } from './limits.ts';
import { PackageCaches } from './packageCaches.ts';

function filledCache(bytesMax?: number) {
  const apps = mkdtempSync(join(tmpdir(), 'selfman-caches-'));
  onTestFinished(() => rmSync(apps, { recursive: true }));

  const caches = new PackageCaches(apps, bytesMax);
  const cache = caches.folderOf(undefined);
  writeFileSync(join(cache, 'package'), 'x');
  return { caches, cache };
}

test.each([-1, 1])('a cache goes when its last use is two weeks from now, in direction %i', async (direction) => {
  const { caches, cache } = filledCache();
  await caches.trim(false);
  expect(existsSync(cache)).toBe(true);

  const usedAt = new Date(Date.now() + direction * (packageCacheIdleMsMax + 60_000));
  utimesSync(cache, usedAt, usedAt);
  await caches.trim(false);
  expect(existsSync(cache)).toBe(false);
});

test('a short disk takes a cache, but not from a running build', async () => {
  const { caches, cache } = filledCache();
  let endBuild = () => {};
  const kept = caches.keepUntil(cache, new Promise((resolve) => (endBuild = resolve)));
  await caches.trim(true);
  expect(existsSync(cache)).toBe(true);

  endBuild();
  await kept;
  await caches.trim(true);
  expect(existsSync(cache)).toBe(false);
});

test('a cache goes after the build that has made it too large', async () => {
  const { caches, cache } = filledCache(1_000_000);
  await caches.trim(false);
  expect(existsSync(cache)).toBe(true);

  execFileSync('sh', ['-c', 'head -c 2000000 /dev/urandom > large'], { cwd: cache });
  await caches.keepUntil(cache, Promise.resolve());
  await caches.trim(false);
  expect(existsSync(cache)).toBe(false);
});
