import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { now } from './backedUpSystem.ts';
import { LonePeer } from './lonePeer.ts';

test('two systems in one repository raise an alert, and a recovery asks for one (BACKUP-5)', {
  timeout: 600_000,
}, async () => {
  const peers = await Promise.all([1, 2, 3].map(() => LonePeer.start()));
  onTestFinished(() => Promise.all(peers.map(({ processes }) => processes.stop())));
  const [old, heir, last] = peers;
  const key = join(old.processes.folder, 'recovery.json');

  await old.setPolicy({ backup: { repository: join(old.processes.folder, 'restic') } });
  await old.selfman('backups', 'now');
  writeFileSync(key, await old.selfman('backups', 'key'));

  await old.selfman('redis', 'SET', 'who', 'first');
  const beforeLoss = await now();
  await old.selfman('redis', 'SET', 'who', 'second');
  await expect(old.selfman('restore', '--store', 'local', '--at', '2999-01-01')).rejects.toThrow('is in the future');

  await heir.selfman('backups', 'restore', key, '--take-over');
  await heir.selfman('redis', 'SET', 'who', 'heir');
  await heir.selfman('backups', 'now');
  await old.selfman('backups', 'now');

  const { systemId } = await heir.json('/status');
  await expect.poll(() => old.selfman('status'), { timeout: 120_000, interval: 2_000 }).toContain(`${systemId} writes`);
  await expect(last.selfman('backups', 'restore', key)).rejects.toThrow(`--system ${systemId}`);

  const [, at] = /all parts +(\S+)/.exec(await last.selfman('backups', '--key', key));
  await last.selfman('backups', 'restore', key, '--system', systemId, '--at', at);
  expect(await last.exported()).toEqual(await heir.exported());

  // The backups of the old system have the times before the takeover.
  expect(await heir.selfman('backups')).toMatch(/all parts +\S+ \(of system/);
  await heir.selfman('backups', 'restore', '--store', 'local', '--at', beforeLoss);
  expect(await heir.selfman('redis', 'GET', 'who')).toContain('first');
});
