import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { contentsOf } from '../../fixtures/rigs/copiedFolder.ts';
import { FolderSystem, patience, shellApp } from './shellApp.ts';

vi.setConfig({ testTimeout: 400_000 });

const withFile = (yaml: string) => ({ ...shellApp, 'selfman.yaml': yaml });
const services = shellApp['selfman.yaml'];

test('release, jobs, run and files use the folder, through any peer', async () => {
  const apps = await FolderSystem.of(3, 'jail', 'volume');
  const job = "jobs:\n  tick: { command: 'echo ran > data/tick', schedule: '* * * * *' }\n";
  await apps.deployFiles(withFile(`${services}release: sqlite3 data/app.db 'create table one (n)'\n`));
  await apps.deployFiles(withFile(`${services}${job}release: sqlite3 $DATA_DIR/app.db 'create table two (n)'\n`));
  expect(await apps.inside('sqlite3 data/app.db .tables')).toMatch(/one\s+two/);

  for (const at of apps.running) await apps.selfman(['run', 'shop', 'cat >> data/peers'], { at, input: at.name });
  expect(await apps.inside('cat data/peers')).toBe('abc');

  const holder = await apps.holder();
  const files = (...words: string[]) =>
    apps.selfman(['files', ...words], { at: apps.running.find((peer) => peer !== holder) });
  const local = (path: string) => join(apps.folder, path);
  mkdirSync(local('in/deep'), { recursive: true, mode: 0o700 });
  writeFileSync(local("in/deep/it's $(large)"), randomBytes(5_000_000));
  symlinkSync('deep', local('in/link'));

  await files('put', 'shop.web', local('in'), 'my uploads');
  await files('get', 'shop.web', local('out'), 'my uploads');
  expect(contentsOf(local('out'))).toEqual(contentsOf(local('in')));

  await expect(files('get', 'shop.web', local('out'))).rejects.toThrow('no empty directory');
  await expect(files('get', 'shop.web', local('none'), 'missing')).rejects.toThrow('the folder has no "missing"');
  await expect(files('get', 'shop.api', local('none'))).rejects.toThrow('no service api with keep');
  await expect(files('put', 'shop.web', local('in'), '../x')).rejects.toThrow('Invalid path');
  await expect(files('put', 'shop.web', local('in'), 'peers')).rejects.toThrow('cannot become a folder');
  expect(readdirSync(apps.folder).filter((name) => name.startsWith('none'))).toEqual([]);
  await expect.poll(() => apps.inside('cat data/tick').catch(String), patience).toBe('ran');

  await files('get', 'shop.web', local('one'), 'app.db');
  execFileSync('sqlite3', [local('one/app.db'), 'drop table one']);
  await expect(files('put', 'shop.web', local('one/app.db'))).rejects.toThrow('Stop the application first');

  await apps.selfman(['apps', 'stop', 'shop']);
  await expect
    .poll(() => files('put', 'shop.web', local('one/app.db')).catch(String), patience)
    .toContain('has the files');
  await apps.selfman(['apps', 'start', 'shop']);
  await apps.untilServing();
  expect(await apps.inside('sqlite3 data/app.db .tables')).toBe('two');
});

test('a release that never listens goes back, and one that renames its service is stopped', async () => {
  const apps = await FolderSystem.of(1);
  await apps.deployFiles(shellApp);
  await apps.inside('echo x > data/upload');

  await expect(apps.deployFiles(withFile(services.replace('node server.cjs', 'sleep 1000')))).rejects.toThrow(
    'within 30 s',
  );
  await apps.untilServing();

  const renamed = services.replace('web: {', 'app: { path: /,');
  await expect(apps.deployFiles(withFile(renamed))).rejects.toThrow('would leave the folder shop.web behind');
  expect(await apps.selfman(['deploy', join(apps.folder, 'shop'), '--leave-data'])).toContain(
    'does not use the folder shop.web',
  );

  await apps.deployFiles(shellApp);
  expect(await apps.inside('cat data/upload')).toBe('x');
});
