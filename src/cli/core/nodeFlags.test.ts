import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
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

test('before the first build the command says what to run', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-unbuilt-'));
  try {
    mkdirSync(join(folder, 'bin'));
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'bin/selfman.js'), readFileSync(command), { mode: 0o755 });
    symlinkSync('bin/selfman.js', join(folder, 'selfman'));
    const { status, stderr } = spawnSync(join(folder, 'selfman'), ['status'], { encoding: 'utf8' });
    expect(stderr).toBe(`Selfman is not built yet. Run "npm run build" in ${folder} and try again.\n`);
    expect(status).toBe(1);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
