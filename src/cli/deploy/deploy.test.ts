import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { appIn } from '../project/appFolder.ts';
import { deploy } from './deploy.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-deploy-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(files: Readonly<Record<string, string | Uint8Array>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

test('the file that is written for an application says what was found without it', async () => {
  const scripts = { dev: 'vite', build: 'vite build' };
  write({ 'index.html': '', 'package.json': JSON.stringify({ scripts, devDependencies: { vite: '^7.0.0' } }) });
  const { file, name } = appIn(folder);
  await deploy(folder, { init: true, data: folder });
  expect(readFileSync(join(folder, 'selfman.yaml'), 'utf8')).toContain('static: dist');
  expect(appIn(folder).file).toEqual({ ...file, name });
});

test('a folder that is too large is refused before anything is sent, with its largest files', async () => {
  write({ 'server.js': '', 'video.mp4': randomBytes(65 * 2 ** 20), 'picture.png': randomBytes(2 ** 20) });
  const said = await deploy(folder, { data: folder }).catch(String);
  expect(said).toMatch(/have 66\.\d MB of at most 64 MB\..*\n +65\.0 MB {2}video\.mp4\n +1\.0 MB {2}picture\.png/);
});

test.each(['ioredis', 'selfman'])('the written file lists the secrets of .env, and a store for %s', async (client) => {
  const manifest = JSON.stringify({ dependencies: { [client]: '*' } });
  write({ 'server.js': '', 'package.json': manifest, '.env': 'PORT=3000\nREDIS_URL=redis://localhost\nTOKEN=hush' });
  await deploy(folder, { init: true, data: folder });
  expect(readFileSync(join(folder, 'selfman.yaml'), 'utf8')).not.toContain('hush');
  expect(appIn(folder).file.services).toMatchObject([
    { name: 'web', secrets: ['TOKEN'], uses: ['data'] },
    { name: 'data', kind: 'store' },
  ]);
});

test('the written file has no store if selfman is only a development tool', async () => {
  write({ 'server.js': '', 'package.json': JSON.stringify({ devDependencies: { selfman: '*' } }) });

  await deploy(folder, { init: true, data: folder });

  expect(appIn(folder).file.services).toMatchObject([{ name: 'web', uses: [] }]);
});
