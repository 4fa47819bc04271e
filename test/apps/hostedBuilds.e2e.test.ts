import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { releasesKept } from '../../src/apps/hosting/index.ts';
import { installScript } from '../../src/apps/runner/build/layout.ts';
import { type Files, RunnerRig } from '../fixtures/peers/runnerRig.ts';

describe.each(['jail', 'user'] as const)('with isolation %s', (isolation) => {
  let rig: RunnerRig;
  beforeAll(() => {
    rig = new RunnerRig(isolation);
  });
  afterAll(() => rig.stop());

  /** Returns a package as npm packs it. */
  function tarball(manifest: object, files: Files): Buffer {
    const all = Object.entries({ ...files, 'package.json': JSON.stringify({ version: '1.0.0', ...manifest }) });
    const folder = rig.write(Object.fromEntries(all.map(([name, content]) => [`package/${name}`, content])));
    return execFileSync('tar', ['-cz', '-C', folder, 'package']);
  }

  function project(scripts: object): string {
    const library = tarball(
      { name: 'library', bin: { greet: 'greet' }, scripts: { postinstall: 'echo installed > built' } },
      { greet: '#!/bin/sh\necho greeted', text: 'original\n', obsolete: '' },
    );
    const hooks = tarball(
      { name: 'hooks', bin: { hooks: 'hooks' } },
      { hooks: '#!/bin/sh\ngit config core.hooksPath .hooks' },
    );
    const dependencies = {
      dependencies: { library: 'file:library.tgz' },
      devDependencies: { hooks: 'file:hooks.tgz' },
    };
    return rig.write({
      'library.tgz': library,
      'hooks.tgz': hooks,
      'server.js': '',
      'source/a.txt': '',
      'package.json': JSON.stringify({ ...dependencies, workspaces: ['part'], scripts }),
      'part/package.json': JSON.stringify({ name: 'part', scripts: { prepare: 'hooks && echo prepared > made' } }),
    });
  }

  test('own install scripts run in the build with dev dependencies, and their effects reach the peers', async () => {
    const postinstall = 'hooks && echo patched >> node_modules/library/text && rm node_modules/library/obsolete';
    const files = await rig.release(project({ prepare: 'hooks', postinstall }));
    const command =
      'cd node_modules; cat library/text library/built part/made; greet; ls . library; grep -o postinstall ../package.json';
    const listed = '.: library part library: built greet package.json text';
    expect((await rig.run(files, command)).split(/\s+/).join(' ')).toBe(
      `original patched installed prepared greeted ${listed} postinstall `,
    );
    if (isolation === 'user') return;
    // A peer of version 0.3 knows nothing of the install script.
    const older = rig.write({});
    execFileSync('tar', ['-xf', join(rig.data, `apps/releases/${files}.tgz`)], { cwd: older });
    const output = execFileSync('sh', ['-c', 'npm ci --omit=dev --silent && cat node_modules/library/text'], {
      cwd: older,
    });
    expect(String(output)).toBe('original\npatched\n');
  });

  test('a project of Yarn 1 with conflicting peer dependencies is installed', async () => {
    const folder = rig.write({
      'core.tgz': tarball({ name: 'core' }, {}),
      'plugin.tgz': tarball({ name: 'plugin', peerDependencies: { core: '^2.0.0' } }, {}),
      'package.json': JSON.stringify({ dependencies: { core: 'file:core.tgz', plugin: 'file:plugin.tgz' } }),
      'yarn.lock': '# yarn lockfile v1\n',
      'server.js': '',
    });
    expect(await rig.run(await rig.release(folder), 'ls node_modules')).toContain('core\nplugin\n');
  });

  test('a build runs at low priority, writes among sources and packages, and leaves no special mode bit', async () => {
    const generate = 'mkdir node_modules/.client && echo generated > node_modules/.client/code';
    const files = await rig.release(project({ build: `nice > source/made && ${generate} && chmod 6755 source/a.txt` }));
    const output = await rig.run(files, 'cat source/made node_modules/.client/code; find . -perm /6000; nice');
    const [built, generated, running] = output.split('\n');
    expect([Number(built) > Number(running), generated]).toEqual([true, 'generated']);
  });

  test('a release is not removed while its packages are installed, although its instance is gone', async () => {
    const files = await rig.release(rig.write({ 'server.js': '', 'package.json': '{}', [installScript]: 'sleep 600' }));
    rig.follow(rig.instance(files, 'node server.js'));
    await expect.poll(() => rig.runner.report.installing, { timeout: 20_000 }).toEqual([files]);
    rig.follow();
    await expect.poll(() => rig.runner.report.instances, { timeout: 20_000 }).toEqual([]);
    const archiveOf = (hash: string): string => join(rig.data, `apps/releases/${hash}.tgz`);
    for (let i = 0; i <= releasesKept; i++) writeFileSync(archiveOf(String(i).repeat(64)), '');
    rig.follow();
    expect(existsSync(archiveOf(files))).toBe(true);
  });

  test('a release is installed in advance', async () => {
    const files = await rig.release(rig.write({ 'server.js': '' }));
    rig.runner.follow({ assignments: [], standby: [rig.instance(files, 'node server.js')], routes: [] });
    await expect
      .poll(() => rig.runner.report, { timeout: 20_000 })
      .toMatchObject({ installed: [files], instances: [] });
  });
});
