import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeFiles } from '../../../../../test/fixtures/containers/projects.ts';
import { FileTree } from '../fileTree.ts';
import { followRelease } from './deployedFiles.ts';

/** Returns the files of a volume after a release, writes of the application, and another release. */
function after(first, written, second) {
  const root = mkdtempSync(join(tmpdir(), 'selfman-volume-'));
  const target = join(root, 'volume');
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(target);

  const deploy = (files) => {
    const source = mkdtempSync(join(root, 'release-'));
    writeFiles(source, files);
    followRelease({
      source,
      target,
      record: join(root, 'record'),
      withdrawn: join(target, 'aside'),
      owner: [process.getuid(), process.getgid()],
    });
  };
  deploy(first);
  writeFiles(target, written);
  deploy(second);

  const files = [...new FileTree(target).walk()].filter(([, { type }]) => type === 'file');
  return Object.fromEntries(files.map(([path]) => [path, readFileSync(join(target, path), 'utf8')]));
}

test('a release changes only the files that the application has left alone (CONT-8)', () => {
  const first = { code: '1', edited: '1', 'old/code': '1', kind: '1' };
  const written = { edited: 'own', 'old/upload': 'own', late: 'own' };
  const second = { code: '2', 'kind/inner': '2' };

  expect(after(first, written, { ...second, edited: '2', late: '2' })).toEqual({
    ...second,
    ...written,
    'aside/old/code': '1',
    'aside/kind': '1',
  });
});

test.each([
  ['a log beside it', {}, { 'app.db': 'own' }, { 'app.db': 'dev', 'app.db-wal': 'dev', 'app.db-shm': 'dev' }],
  ['a file under its log', { 'app.db': 'seed' }, { 'app.db-wal': 'own' }, { 'app.db': 'dev' }],
  ['a removal under its log', { 'app.db': 'seed' }, { 'app.db-wal': 'own' }, {}],
  ['a table in its folder', {}, { 'db/ibdata1': 'own' }, { 'db/shop/t.ibd': 'dev' }],
])('a database of the application never gets %s', (_name, first, written, second) => {
  expect(after(first, written, second)).toEqual({ ...first, ...written });
});
