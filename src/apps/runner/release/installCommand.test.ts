import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { installScript } from '../build/layout.ts';
import { installCommand } from './installCommand.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-packages-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function commandWith(name: string): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), '');
  return installCommand(folder);
}

test('a release is installed by the script of its build, and without one by its lock file', () => {
  expect(commandWith('server.js')).toBe('');
  expect(commandWith('package.json')).toMatch(/^npm install --omit=dev /);
  expect(commandWith('pnpm-lock.yaml')).toMatch(/^npx .*pnpm install --frozen-lockfile .* --prod'$/);
  expect(commandWith('package-lock.json')).toMatch(/^npm ci --omit=dev /);
  expect(commandWith(installScript)).toBe(`sh ${installScript}`);
});
