import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { now } from './backedUpSystem.ts';
import { LonePeer } from './lonePeer.ts';

const projectFile = `services:
  web: { command: 'exec busybox httpd -f -p $PORT', instances: 1, depends_on: [cache] }
  cache: { store: redis }
jobs:
  send: { command: 'true', schedule: '* * * * *' }`;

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

test('a restore leaves previews out, keeps held jobs, and makes no application a preview (PREVIEW-1)', async () => {
  const peers = await Promise.all([1, 2].map(() => LonePeer.start()));
  onTestFinished(() => Promise.all(peers.map(({ processes }) => processes.stop())));
  const [old, heir] = peers;
  const [key, file, project] = ['recovery.json', 'store.backup', 'shop'].map((name) =>
    join(old.processes.folder, name),
  );

  const deploy = (peer: LonePeer, options: string) => peer.selfman('deploy', project, ...options.split(' '));
  const appsOf = async (peer: LonePeer) => Object.fromEntries((await peer.json('/apps')).map((app) => [app.name, app]));
  const previews = ['pr-1', 'pr-2'];

  mkdirSync(project);
  writeFileSync(join(project, 'selfman.yaml'), projectFile);
  await old.setPolicy({ backup: { repository: join(old.processes.folder, 'restic') } });
  await deploy(old, '--name shop');
  await deploy(old, '--env staging --data-from shop');

  for (const name of previews) {
    await deploy(old, `--env ${name} --expires 1h`);
    await old.selfman('redis', 'SET', `selfman:store:shop-${name}.cache:queue`, 'job');
  }

  await old.selfman('backups', 'now');
  await old.selfman('backup', file);
  writeFileSync(key, await old.selfman('backups', 'key'));

  const output = await heir.selfman('backups', 'restore', key, '--take-over');
  expect(output).toMatch(/Previews are not restored, .*: shop-pr-1, shop-pr-2\..*\nTokens are not restored/);
  expect(Object.keys(await appsOf(heir))).toEqual(['shop', 'shop-staging']);
  expect((await appsOf(heir))['shop-staging']).toMatchObject({ isStopped: false, areJobsHeld: true });

  await deploy(heir, '--env pr-1 --expires 1h');
  expect(await heir.selfman('apps', 'remove', 'shop-pr-1')).toContain('its data is deleted');

  // The file has a preview with the name of an application, and an application with the name of a preview.
  await deploy(heir, '--env pr-2');
  await heir.selfman('apps', 'remove', 'shop-staging', '--forget');
  await deploy(heir, '--env staging --expires 1h');

  const { errors } = await heir.outcome(['restore', file, '--with-system', '--into-filled']);
  expect(errors).toContain('Previews are not restored');
  expect((await appsOf(heir))['shop-pr-2']).not.toHaveProperty('expiresMs');
  expect((await heir.exported()).join()).not.toContain('queue');
  await expect(deploy(heir, '--env staging --expires 1h')).rejects.toThrow('is no preview');
});
