import { chmodSync, chownSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { remove } from './removal.ts';

const nobody = 65_534;
let folder: string;

// Root may delete everything.
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-removal-'));
  if (process.getuid!() !== 0) return;
  chownSync(folder, nobody, nobody);
  process.seteuid!(nobody);
});

afterEach(() => {
  process.seteuid!(process.getuid!());
  rmSync(folder, { recursive: true });
});

test('a folder is gone at once, also one with read-only parts', async () => {
  const modules = join(folder, 'home/go/pkg/mod');
  mkdirSync(modules, { recursive: true });
  writeFileSync(join(modules, 'code.go'), 'package code');
  chmodSync(modules, 0o500);
  const removed = remove(join(folder, 'home'));
  mkdirSync(join(folder, 'home'));
  await removed;
  expect(readdirSync(folder)).toEqual(['home']);
  await remove(join(folder, 'missing'));
});
