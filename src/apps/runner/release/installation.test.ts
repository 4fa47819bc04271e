import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { installScript } from '../build/index.ts';
import { Machine, remove } from '../machine/index.ts';
import { pack } from './archive.ts';
import { releaseFoldersOn } from './installation.ts';

test('BUILD-1: the installation on a peer gets the secrets of the build, and its error has them masked', async () => {
  const data = mkdtempSync(join(tmpdir(), 'selfman-installation-'));
  onTestFinished(() => remove(data));

  const project = join(data, 'project');
  const archive = join(data, 'apps/releases/one.tgz');
  for (const folder of [dirname(join(project, installScript)), dirname(archive), join(data, 'apps/run')])
    mkdirSync(folder, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{}');
  writeFileSync(join(project, installScript), 'echo "refused $NPM_TOKEN of $(printf %s "$NPM_TOKEN" | wc -c)"; exit 1');
  writeFileSync(archive, await pack(project, 1_000_000));

  const machine = new Machine({ data, folder: join(data, 'apps/run'), isSecured: false }, () => undefined);
  const release = {
    app: 'shop',
    isolation: 'any',
    files: 'one',
    archive,
    buildSecrets: { NPM_TOKEN: 'npm_123' },
  } as const;

  await expect(releaseFoldersOn(machine).folderOf(release)).rejects.toThrow('refused *** of 7');
});
