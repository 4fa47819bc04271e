import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dropClientDependency } from './clientDependency.ts';

function folderWith(files: Record<string, unknown>): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-client-package-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), JSON.stringify(content));
  return folder;
}

const fromRegistry = { 'package-lock.json': { packages: { 'node_modules/selfman': { integrity: 'sha512-' } } } };

test.each([
  ['^0.4.0', {}, false],
  ['latest', {}, false],
  ['file:../selfman', {}, false],
  ['/opt/selfman', {}, false],
  ['file:../selfman-0.4.0.tgz', fromRegistry, false],
  ['file:vendor/selfman-0.4.0.tgz', {}, true],
  ['git+https://example.org/selfman.git', {}, true],
  ['^0.4.0', fromRegistry, true],
  ['file:../selfman', { 'pnpm-lock.yaml': '' }, true],
])('the dependency %s beside %j stays: %s', (selfman, files, stays) => {
  const folder = folderWith({ ...files, 'package.json': { dependencies: { selfman, ws: '8' } } });
  dropClientDependency(folder);
  const { dependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  expect(dependencies).toEqual(stays ? { selfman, ws: '8' } : { ws: '8' });
});

test('a package.json that is a link is not followed', () => {
  const other = join(folderWith({ 'package.json': { dependencies: { selfman: '*' } } }), 'package.json');
  const folder = folderWith({});
  symlinkSync(other, join(folder, 'package.json'));
  dropClientDependency(folder);
  expect(readFileSync(join(folder, 'package.json'), 'utf8')).toContain('selfman');
});
