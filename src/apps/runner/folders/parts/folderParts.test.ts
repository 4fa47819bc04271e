import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { prepareParts } from './folderParts.ts';

function newFolder() {
  const base = mkdtempSync(join(tmpdir(), 'selfman-parts-'));
  onTestFinished(() => rmSync(base, { recursive: true }));

  const files = join(base, 'own/files');
  const release = join(base, 'release');
  for (const path of [files, release]) mkdirSync(path, { recursive: true });

  const open = (paths: readonly string[], former?: string) =>
    prepareParts(
      { files, uid: undefined, keep: paths[0], keepList: paths.length > 1 ? { paths, former } : undefined },
      release,
    );
  return { files, release, open };
}

test('each path finds its files after any changes of the list, without the history of the releases', async () => {
  const all = ['data', 'uploads', 'var/a', 'var/b'];
  const lists = fc.array(fc.shuffledSubarray(all, { minLength: 1 }));

  const property = fc.property(fc.constantFrom(undefined, ...all), lists, async (former, changes) => {
    const { files, open } = newFolder();
    for (const { source, target } of await open(all, former)) writeFileSync(join(source, 'name'), target);
    expect(existsSync(join(files, 'name'))).toBe(former !== undefined);

    for (const paths of changes)
      for (const { source, target } of await open(paths))
        expect(readFileSync(join(source, 'name'), 'utf8')).toBe(target);
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

test('files of an unknown single folder are not hidden by a list', async () => {
  const { files, open } = newFolder();
  writeFileSync(join(files, 'app.db'), '');

  await expect(open(['a', 'b'])).rejects.toThrow('Deploy once with only that folder');
});

test('a link among the kept files is not followed', async () => {
  const { files, release, open } = newFolder();
  await open(['a', 'b']);
  symlinkSync(release, join(files, 'c'));

  await expect(open(['a', 'c/d'])).rejects.toThrow('c among its kept files is no folder');
  expect(readdirSync(release)).not.toContain('d');
});
