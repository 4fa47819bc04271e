import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { InstanceLog } from './instanceLog.ts';

test('an instance keeps running if its output cannot be written, and the log notes the gap', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-log-'));
  const file = join(folder, 'shop.web.1/log');
  const log = new InstanceLog(file);
  log.note('first');
  rmSync(join(folder, 'shop.web.1'), { recursive: true });
  log.note('lost');
  mkdirSync(join(folder, 'shop.web.1'));
  log.note('last');
  expect(readFileSync(file, 'utf8')).toMatch(/^\S+Z Output is missing here: ENOENT.*\n\S+Z last\n$/);
  rmSync(folder, { recursive: true });
});

test('each line has the time when it began, whatever the pieces in which it arrives', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-log-'));
  const file = join(folder, 'log');
  const log = new InstanceLog(file);
  const text = Buffer.from('größer\n\nlast');
  for (const byte of text) log.write(Buffer.of(byte));
  log.write(text);
  log.note('The instance was stopped.');
  const lines = readFileSync(file, 'utf8').split('\n');
  expect(lines.map((line) => line.replace(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z /, '@'))).toEqual([
    ...['@größer', '@', '@lastgrößer', '@', '@last', '@The instance was stopped.', ''],
  ]);
  rmSync(folder, { recursive: true });
});

test('a log that is a link writes to no other file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-log-'));
  writeFileSync(join(folder, 'other'), 'unchanged');
  symlinkSync('other', join(folder, 'log'));
  new InstanceLog(join(folder, 'log')).note('a line');
  expect(readFileSync(join(folder, 'other'), 'utf8')).toBe('unchanged');
  rmSync(folder, { recursive: true });
});
