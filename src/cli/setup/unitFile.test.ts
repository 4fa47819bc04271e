import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeNote } from '../../peer/folder/index.ts';
import { folderOfUnit, unitFile } from './unitFile.ts';

test('the condition of the unit fails only for a peer that has left', () => {
  const data = mkdtempSync(join(tmpdir(), 'selfman-unit-'));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const unit = unitFile({ name: 'a', data, command: ['selfman'], user: 0, group: 0, path: '/bin' });
  // A shell reads the quotes as systemd does.
  const condition = /^ExecCondition=(.*)$/m.exec(unit)![1]!.replaceAll('$$', '\\$');
  const status = (): number | null => spawnSync('sh', ['-c', condition]).status;
  expect(status()).toBe(0);
  for (const hasLeft of [false, true]) {
    writeNote(data, { name: 'a', address: '', redis: '', http: '', processId: 1, hasLeft }, { note: () => undefined });
    expect(status()).toBe(hasLeft ? 1 : 0);
  }
});

test.each(['/srv/a', '/srv/new 100%', '/srv/"a\\b" %%'])('a unit tells that it runs the folder %j', (data) => {
  const unit = unitFile({ name: 'a', data, command: ['selfman'], user: 0, group: 0, path: '/bin' });

  expect(folderOfUnit(unit)).toBe(data);
});
