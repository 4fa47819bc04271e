import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type Files, writeFiles } from '../../../../test/fixtures/containers/projects.ts';
import type { PackedRelease } from '../workload/task.ts';
import { pack } from './archive.ts';
import { ReleaseFolders } from './releaseFolders.ts';

const deployed = { 'server.js': 'serve()' };

/** Returns the folders of a machine that has the archive `hash.tgz`, and the folder `name` from an earlier time. */
async function machineWith(name: string, files: Files) {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-releases-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const packed = { files: 'hash', archive: join(folder, 'hash.tgz') } as PackedRelease;
  writeFiles(join(folder, 'project'), deployed);
  utimesSync(join(folder, 'project/server.js'), 0, 0);
  writeFileSync(join(folder, 'project/built.js'), 'built()');
  utimesSync(join(folder, 'project/built.js'), 7, 7);
  writeFileSync(packed.archive, await pack(join(folder, 'project'), 1_000_000));
  writeFiles(join(folder, name), files);

  const registry = { isUp: true, installations: 0 };
  const folders = new ReleaseFolders({
    isAlone: Promise.resolve(),
    uidOf: () => undefined,
    changed: () => undefined,
    install: async () => {
      if (!registry.isUp) throw new Error('the registry is down');
      registry.installations++;
    },
  });

  return {
    earlier: join(folder, name),
    registry,
    open: (filesMs?: number) => folders.folderOf({ ...packed, filesMs }),
  };
}

test('a sound folder of an earlier version stays in use', async () => {
  const { earlier, registry, open } = await machineWith('hash', deployed);

  expect([await open(), await open(), registry.installations]).toEqual([earlier, earlier, 0]);
});

test.each<[string, string, Files]>([
  ['an empty file', 'hash', { 'server.js': '' }],
  ['an empty file in a package', 'hash', { ...deployed, 'node_modules/a/index.js': '' }],
  ['a package that was compiled for an unknown Node', 'hash', { ...deployed, 'node_modules/a/a.node': 'code' }],
  ['the packages for another Node', 'hash.node1', deployed],
])('a folder with %s is installed again, and serves until that succeeds', async (_, name, files) => {
  const { earlier, registry, open } = await machineWith(name, files);

  registry.isUp = false;
  expect(await open()).toBe(earlier);

  registry.isUp = true;
  const folder = await open();
  expect(folder).not.toBe(earlier);
  expect(readFileSync(join(folder, 'server.js'), 'utf8')).toBe(deployed['server.js']);
  expect([await open(), registry.installations]).toEqual([folder, 1]);
});

test('an interrupted installation never serves', async () => {
  const { registry, open } = await machineWith('hash.node1.new', deployed);
  registry.isUp = false;

  await expect(open()).rejects.toThrow('the registry is down');
});

test('deployed files get the time of their release, and a later one when they come again', async () => {
  const { open } = await machineWith('other', {});
  const secondsAfter = async (filesMs: number) => {
    const folder = await open(filesMs);
    return ['server.js', 'built.js'].map((name) => Math.floor(statSync(join(folder, name)).mtimeMs / 1_000));
  };

  expect(await secondsAfter(1_800_000_000_123)).toEqual([1_800_000_000, 7]);
  expect(await secondsAfter(1_800_000_060_000)).toEqual([1_800_000_060, 7]);
  expect(await secondsAfter(1_800_000_000_123)).toEqual([1_800_000_060, 7]);
});
