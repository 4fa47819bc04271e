import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changesPart, snapshotsOf, storePart, systemPart } from '../../src/management/backup/index.ts';
import { Repository } from '../../src/management/backup/repository/index.ts';
import { snapshot } from '../fixtures/rigs/snapshots.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { LonePeer } from './lonePeer.ts';

test('snapshots of an earlier version with a date in the future are replaced, pruned and not restored (BACKUP-6)', {
  timeout: 600_000,
}, async () => {
  const peers = await Promise.all([LonePeer.start(), LonePeer.start()]);
  onTestFinished(() => Promise.all(peers.map(({ processes }) => processes.stop())));
  const [production, heir] = peers;
  const [address, key, stale] = ['restic', 'recovery.json', 'stale'].map((name) =>
    join(production.processes.folder, name),
  );

  await production.setPolicy({ backup: { repository: address, keep: 1 } });
  await production.selfman('backups', 'now');
  const recoveryFile = await production.selfman('backups', 'key');
  writeFileSync(key, recoveryFile);

  mkdirSync(stale);
  writeFileSync(join(stale, 'nothing'), '');
  const repository = new Repository({ address, password: JSON.parse(recoveryFile).password });
  const { systemId: system } = await production.json('/status');
  const changes = async () => snapshotsOf((await repository.list()).snapshots, system, changesPart);

  // The series of the change log begins before the future dates appear.
  await eventually(async () => expect(await changes()).not.toEqual([]), 120_000);
  for (const part of [systemPart, storePart])
    await repository.save(snapshot(Date.now() + 300 * 86_400_000, { ...part, system }), stale);

  await production.selfman('redis', 'SET', 'note', 'new');
  await production.selfman('backups', 'now');
  await eventually(async () => {
    const { snapshots } = await repository.list();
    const full = snapshots.filter(({ kind }) => kind !== changesPart.kind);
    expect(full.map(({ toMs }) => toMs <= Date.now())).toEqual([true, true]);
  }, 120_000);

  // Only the change log has this key.
  await production.selfman('redis', 'SET', 'later', 'newest');
  const writtenMs = Date.now();
  await eventually(async () => expect((await changes()).some(({ toMs }) => toMs > writtenMs)).toBe(true), 180_000);

  await heir.selfman('backups', 'restore', key);
  expect(await heir.exported()).toEqual(await production.exported());
});
