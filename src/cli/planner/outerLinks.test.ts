import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { removeOuterLinks } from './outerLinks.ts';

test('SOURCE-5: only the links within a checkout stay', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-links-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const root = join(folder, 'project');
  for (const path of ['.git', 'a/b']) mkdirSync(join(root, path), { recursive: true });
  for (const path of ['../key', '.git/config', 'file']) writeFileSync(join(root, path), '');

  const inner = { 'a/file': '../file', 'a/b/top': '../..', later: 'built/file' };
  const outer = {
    absolute: join(root, 'file'),
    above: '../key',
    // Its text stays within the checkout.
    behind: 'a/b/top/../key',
    chained: 'above',
    git: '.git/config',
    missing: '../missing',
  };
  for (const [path, target] of Object.entries({ ...inner, ...outer })) symlinkSync(target, join(root, path));

  expect(removeOuterLinks(root).toSorted()).toEqual(Object.keys(outer).sort());
  expect(removeOuterLinks(root)).toEqual([]);
});
