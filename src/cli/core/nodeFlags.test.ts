import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { nodeFlags } from './nodeFlags.ts';

const command = resolve(import.meta.dirname, '../../../bin/selfman.js');

test('the command starts a peer with the same options of Node as a cluster, in any POSIX shell', () => {
  const [shebang, line] = readFileSync(command, 'utf8').split('\n');
  // Alpine's `env` has no -S, so the shebang line cannot pass options.
  expect(shebang).toBe('#!/bin/sh');
  const start = `[ "$1" = start ] || [ "$1" = join ] && exec node ${nodeFlags.join(' ')} "$0" "$@"`;
  expect(line).toBe(`//usr/bin/env true; ${start}; exec node "$0" "$@"`);
});

test.each([
  ['before the first build', '>=26', /^Selfman is not built yet. Run "npm run build" in \S+ and try again.\n$/],
  [
    'on an older Node',
    '>=100',
    /^Selfman needs Node 100 or later, and this is [\d.]+: install a newer one and try again.\n$/,
  ],
])('%s the command says what to do', (_, node, sentence) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'selfman-unbuilt-'));
  cpSync(dirname(command), join(folder.path, 'bin'), { recursive: true });
  writeFileSync(join(folder.path, 'package.json'), JSON.stringify({ type: 'module', engines: { node } }));
  symlinkSync('bin/selfman.js', join(folder.path, 'selfman'));

  const { status, stderr } = spawnSync(join(folder.path, 'selfman'), ['status'], { encoding: 'utf8' });
  expect(stderr).toMatch(sentence);
  expect(status).toBe(1);
});
