import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { service, unitToRemove } from './service.ts';
import { unitFile } from './unitFile.ts';

test.each([
  [['--raeds', 'quorum'], /^No unit was made: unknown option '--raeds'/],
  [['--reads', 'qorum'], /^No unit was made: .*'qorum' is invalid/],
  [['quorum'], /^No unit was made: too many arguments/],
  [['--ca', 'ca.pem'], /^No unit was made: .* Use --ca \/.*ca\.pem\.$/],
  [['--reads', 'quorum', '--ca', '/ca.pem'], /^There is no peer/],
])('the options %j are checked before the folder', async (words, message) => {
  await expect(service(words, { data: '/no such folder' })).rejects.toThrow(message);
});

test('uninstalling a folder without a unit lists the folders that have one', () => {
  const directory = mkdtempSync(join(tmpdir(), 'selfman-units-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  expect(() => unitToRemove('/srv', directory)).toThrow('runs /srv. No other folder has a unit.');

  for (const name of ['a', 'b']) {
    const text = unitFile({ name, data: `/srv/${name}`, command: ['selfman'], user: 0, group: 0, path: '/bin' });
    writeFileSync(join(directory, `selfman-${name}.service`), text);
  }

  expect(unitToRemove('/srv/b', directory)).toBe('selfman-b.service');
  expect(() => unitToRemove('/srv', directory)).toThrow('runs /srv. Folders with a unit: /srv/a, /srv/b.');
});
