import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyDependencies } from './dependencies.ts';

test('each copied package finds the versions that it found before, and changed ones are named', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-dependencies-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const optionalDependencies = { 'other-platform': '1' };
  const manifests = {
    old: { dependencies: { a: '1', b: '1', changed: '1' }, optionalDependencies },
    'old/node_modules/a': { version: '1', dependencies: { b: '2', hoisted: '1' } },
    'old/node_modules/a/node_modules/b': { version: '2', dependencies: { a: '1' } },
    'old/node_modules/b': { version: '1' },
    'old/node_modules/changed': { version: '1' },
    'node_modules/hoisted': { version: '1' },
    new: { dependencies: { a: '1', b: '1', changed: '2', bundled: '1' }, optionalDependencies },
    'new/node_modules/bundled': { version: '1' },
  };
  for (const [path, manifest] of Object.entries(manifests)) {
    mkdirSync(join(folder, path), { recursive: true });
    writeFileSync(join(folder, path, 'package.json'), JSON.stringify(manifest));
  }

  expect(copyDependencies(join(folder, 'old'), join(folder, 'new'))).toEqual(['changed@2']);
  for (const gone of ['old', 'node_modules']) rmSync(join(folder, gone), { recursive: true });

  const versionFor = (user, name) => createRequire(join(folder, user, 'index.js'))(`${name}/package.json`).version;
  expect(versionFor('new', 'b')).toBe('1');
  expect(versionFor('new/node_modules/a', 'b')).toBe('2');
  expect(versionFor('new/node_modules/a', 'hoisted')).toBe('1');
});
