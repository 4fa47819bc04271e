import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ReleaseArchives } from './releaseArchives.ts';

test.each([0, 3])('an archive that a power loss has cut to %d bytes is fetched again', async (bytes) => {
  const apps = mkdtempSync(join(tmpdir(), 'selfman-archives-'));
  onTestFinished(() => rmSync(apps, { recursive: true }));
  const restart = () => new ReleaseArchives(join(apps, 'releases'));

  const packed = Buffer.from('the files');
  const hash = createHash('sha256').update(packed).digest('hex');
  await restart().keep(hash, packed);
  truncateSync(restart().find(hash)!, bytes);

  const archives = restart();
  expect(archives.find(hash)).toBeUndefined();

  await archives.keep(hash, packed);
  expect(readFileSync(archives.find(hash)!)).toEqual(packed);
});

test('a clean-up spares an archive that is being written', async () => {
  const apps = mkdtempSync(join(tmpdir(), 'selfman-archives-'));
  const archives = new ReleaseArchives(join(apps, 'releases'));
  const cleanUps = setInterval(() => archives.removeUnused(new Set(), 0), 1);
  onTestFinished(() => rmSync(apps, { recursive: true }));

  const packed = Buffer.alloc(4 * 1024 * 1024);
  const hash = createHash('sha256').update(packed).digest('hex');
  await archives.keep(hash, packed).finally(() => clearInterval(cleanUps));

  expect(archives.find(hash)).toBeDefined();
});
