import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readAuthorityFile } from './authorityFile.ts';

vi.mock('node:fs', { spy: true });

function openKey(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-key-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));

  const path = join(folder, 'ca.pem');
  writeFileSync(path, 'key');
  chmodSync(path, 0o644);
  return path;
}

function failNextChmod(): void {
  vi.mocked(chmodSync).mockImplementationOnce(() => {
    throw new Error('EPERM');
  });
}

test('a key that every user can read is closed to them', () => {
  const path = openKey();

  expect(readAuthorityFile(path)).toBe('key');
  expect(statSync(path).mode & 0o777).toBe(0o640);
});

test('a key that stays open is refused, unless its peer restarts', () => {
  const path = openKey();

  failNextChmod();
  expect(() => readAuthorityFile(path)).toThrow('chmod 600');

  failNextChmod();
  expect(readAuthorityFile(path, true)).toBe('key');
});
