import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { installClientPackage } from './clientPackage.ts';

test('the package is readable for every user, and replaces that of another version', () => {
  const apps = mkdtempSync(join(tmpdir(), 'selfman-client-package-'));
  onTestFinished(() => rmSync(apps, { recursive: true }));

  const client = join(installClientPackage(apps), 'selfman/client.js');
  writeFileSync(client, 'old');
  installClientPackage(apps);
  expect(readFileSync(client, 'utf8')).toContain('function connect');
  expect([client, join(client, '..')].map((path) => statSync(path).mode & 0o777)).toEqual([0o644, 0o755]);
});
