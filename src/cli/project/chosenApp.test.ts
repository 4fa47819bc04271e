import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { chosenAppIn, type FormatFlags } from './chosenApp.ts';
import { planLines } from './planLines.ts';

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'selfman-project-')), 'shop');
});
afterEach(() => rmSync(dirname(folder), { recursive: true }));

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

const read = (flags: FormatFlags = {}) =>
  chosenAppIn(folder, flags, { shell: {}, setupOf: async () => ({ secrets: ['TOKEN'] }) });
const web = (keys: string) => ({ 'compose.yaml': `services:\n  web: { image: a, ${keys} }\n` });

test('a folder that runs without containers still does, and options choose the other formats', async () => {
  write({ Dockerfile: 'FROM a\nEXPOSE 80\nFROM b\nEXPOSE 22 4000/tcp' });
  expect((await read()).file).toMatchObject({ hasAllSecrets: true, services: [{ container: { port: 4000 } }] });

  write(web(''));
  expect((await read()).source).toBe('compose.yaml');

  write({ 'server.js': '' });
  expect((await read()).notes.join()).toMatch(/--compose.*--dockerfile/);
  expect((await read({ compose: true })).source).toBe('compose.yaml');
  expect((await read({ dockerfile: true })).source).toBe('Dockerfile');
});

test('a context follows .dockerignore, and has no file with local values', async () => {
  write(web('build: ., env_file: web.env, command: run $A $TOKEN'));
  write({ Dockerfile: '', '.gitignore': 'dist', '.dockerignore': 'docs\n!docs/b\n.*ignore\n!.env.public' });
  write({ 'dist/a': '', 'docs/a': '', 'docs/b': '', '.env': 'A=hush', '.env.public': '', 'web.env': 'B=hush' });
  execFileSync('git', ['init', '-q'], { cwd: folder });

  const { files, file } = await read();
  expect(files).toEqual(['.dockerignore', '.env.public', 'Dockerfile', 'compose.yaml', 'dist', 'dist/a', 'docs/b']);
  expect(JSON.stringify(file)).not.toContain('hush');
  expect(planLines(file).join()).toContain("run '<local value>' '<TOKEN>'");
});

test('mounted paths become volumes or files of the release', async () => {
  write(web('volumes: ["./site:/a", "./site:/b:ro", "./data:/c", "./conf:/d:ro", "./new:/e", "./.env:/f:ro"]'));
  write({
    '.gitignore': 'data\nconf\n*.log',
    'site/a': '',
    'site/a.log': '',
    'data/a': '',
    'conf/a': '',
    '.env': 'A=1',
  });
  execFileSync('git', ['init', '-q'], { cwd: folder });

  const { files, file, notes } = await read();
  expect(files).toEqual(['conf', 'conf/a', 'site', 'site/a']);
  expect(notes.join()).toContain('selfman files put shop.web data project.data');
  expect(file.services[0]!.container!.mounts).toMatchObject([
    { name: 'project.site', deployed: { path: 'site' } },
    { name: 'project.site', isReadOnly: true },
    { name: 'project.data', skipsImage: true },
    { kind: 'deployed' },
    { name: 'project.new', skipsImage: true },
    { kind: 'text' },
  ]);

  write({ 'site/a.log': 'changed' });
  expect((await read()).file).toEqual(file);
  write({ 'conf/a': 'changed' });
  expect((await read()).file).not.toEqual(file);
});

test.each([
  'env_file: link/file',
  'build: link',
  'build: { dockerfile: link/file }',
  'volumes: ["./link/missing:/a"]',
  'volumes: ["../outside:/a"]',
  'extends: { file: link/file, service: web }',
])('%s reaches nothing outside of the project', async (keys) => {
  write({ ...web(keys), '../outside/file': '' });
  symlinkSync('../outside', join(folder, 'link'));

  await expect(read()).rejects.toThrow(/compose.yaml:2:.*outside of the project/);
});

test('a problem in a file of variables does not show its line', async () => {
  write({ ...web(''), '.env': 'A="hush' });
  expect(await read().catch(String)).toMatch(/\.env:1:1: Invalid line[^|]*$/);
});

test('a single writable database file is refused', async () => {
  write({ ...web('volumes: ["./app.sqlite3:/app.sqlite3"]'), 'app.sqlite3': '' });
  await expect(read()).rejects.toThrow('Mount its folder');
});

test('the plan shows the local ports of a process', async () => {
  write({ 'selfman.yaml': 'services:\n  web: { command: serve, local_ports: [25, 3306] }' });

  expect(planLines((await read()).file).join('\n')).toMatch(/local ports:? +25, 3306/);
});

test('a setting without effect gives a warning, which is no part of the plan', async () => {
  write({ 'selfman.yaml': 'services:\n  db: { store: postgres, environment: [POSTGRES_PASSWORD=a] }' });
  const { notes, file } = await read();

  expect(notes).toEqual([
    'selfman.yaml:2: warning: environment has no effect, because db is a managed database. Remove it',
  ]);
  expect(file).not.toHaveProperty('warnings');
});

test('a plan of any format must pass the schema of the peers', async () => {
  write({ Procfile: Array.from({ length: 101 }, (_, index) => `w${index}: work\n`).join('') });

  await expect(read()).rejects.toThrow(/^Procfile: Invalid services\..*100/);
});

test('a deployment stops if a variable would lose its live value, unless an option allows that', async () => {
  const setup = { secrets: [], localVariables: [{ name: 'WORD', isOfEnvFile: false }] };
  const host = { shell: {}, setupOf: async () => setup };
  write(web('environment: [A=$WORD]'));

  await expect(chosenAppIn(folder, {}, host)).rejects.toThrow(/would remove: WORD\..*--drop-variables/);
  expect((await chosenAppIn(folder, { dropVariables: true }, host)).notes.join()).toContain('WORD is not set');
});

test.each([
  ['none', 'build: .', {}, 'compose.yaml'],
  ['compose', 'build: .', {}, 'compose.yaml'],
  ['other', 'build: .', {}, 'package.json (npm start)'],
  [undefined, 'build: .', {}, 'package.json (npm start)'],
  ['none', 'build: .', { compose: false }, 'package.json (npm start)'],
  ['none', 'ports: [80]', {}, 'package.json (npm start)'],
])('a package with a Dockerfile, the format %s, %s and %j runs by %s', async (format, keys, flags, source) => {
  write({ ...web(keys), Dockerfile: 'FROM a', 'package.json': '{ "scripts": { "start": "node ." } }' });
  const host = { shell: {}, setupOf: async () => ({ secrets: [], format }) };

  expect((await chosenAppIn(folder, flags, host)).source).toBe(source);
});
