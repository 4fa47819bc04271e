import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isAskedDirectly, locationOf } from './registrySettings.ts';

function folderWith(settings) {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-registries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'registries.conf'), settings);

  return folder;
}

test('a registry is asked directly unless a rule names it', () => {
  const folder = folderWith('# [[registry]]\n# location = "docker.io"\n[[registry]]\nprefix = "*.example.org"');
  expect(isAskedDirectly('docker.io/library/shop', [folder])).toBe(true);
  expect(isAskedDirectly('images.example.org:5000/shop', [folder])).toBe(false);

  mkdirSync(join(folder, 'registries.conf.d'));
  writeFileSync(join(folder, 'registries.conf.d/mirror.conf'), '[[registry]]\nlocation = "docker.io"');
  expect(isAskedDirectly('docker.io/library/shop', [folder])).toBe(false);
});

test.each([
  ['docker.io/library/postgres', 'example.org:5000/hub/library/postgres', true],
  ['docker.io/team/shop', 'example.org/team/shop', false],
  ['docker.io/teams/shop', 'example.org:5000/hub/teams/shop', true],
  ['docker.io.example.org/shop', 'docker.io.example.org/shop', false],
])('the tags of %s are at %s', (repository, name, isInsecure) => {
  const folder = folderWith(`
    [[registry]]
    prefix = 'docker.io/team'
    location = 'example.org/team'
    [[registry.mirror]]
    location = "mirror.example.org"
    insecure = true

    [[registry]]
    location = "example.org:5000/hub/" # all others
    insecure = true
    prefix = "docker.io"`);

  expect(locationOf(repository, [folder])).toEqual({ name, isInsecure });
});
