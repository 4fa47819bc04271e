import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';

test.each([
  'command-reference.mjs',
  'http-reference.mjs',
  'app-file-reference.mjs',
  'condition-reference.mjs',
  'result-index.mjs',
])('the page that scripts/%s writes is up to date', (name) => {
  const script = join(resolve(import.meta.dirname, '../..'), 'scripts', name);
  const { stderr, status } = spawnSync(process.execPath, [script, '--check'], { encoding: 'utf8' });
  expect([stderr, status]).toEqual(['', 0]);
});
