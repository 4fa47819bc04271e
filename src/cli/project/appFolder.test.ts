import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { unpack } from '../../apps/runner/index.ts';
import { appIn } from './appFolder.ts';
import { packed } from './packedFiles.ts';

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'selfman-folder-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text = ''): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}

test('an application file may end in .yml, and problems name the file that is there', () => {
  write('selfman.yml', 'services: { web: { command: node web.js } }');
  expect(appIn(folder)).toMatchObject({ source: 'selfman.yml', file: { services: [{ command: 'node web.js' }] } });
  write('selfman.yml', 'services: { web: { comand: node web.js } }');
  expect(() => appIn(folder)).toThrow(/\nselfman\.yml:1:20: Unknown field comand/);
  write('selfman.yaml', 'services: { web: { command: node other.js } }');
  expect(() => appIn(folder)).toThrow(`${folder} has a selfman.yaml and a selfman.yml. Remove one of them.`);
});

test('links that lead nowhere are left out, and those to a folder around them are not followed', () => {
  mkdirSync(join(folder, 'public'));
  write('server.js');
  write('public/page.html');
  symlinkSync('/nowhere/file', join(folder, 'lost'));
  symlinkSync('itself', join(folder, 'itself'));
  symlinkSync('..', join(folder, 'public/up'));
  const files = ['public/page.html', 'public/up', 'server.js'];
  const found = () => {
    const app = appIn(folder);
    return [app.files.toSorted(), app.deadLinks.toSorted()];
  };
  expect(found()).toEqual([files, ['itself', 'lost']]);
  execFileSync('git', ['init', '-q'], { cwd: folder });
  expect(found()).toEqual([files, ['itself', 'lost']]);
});

test('a folder that says nothing is named, whatever the command calls it', () => {
  write('notes.txt');
  expect(() => appIn(relative(process.cwd(), folder))).toThrow(`Nothing says how to run ${folder}. Add`);
  expect(() => appIn(folder)).toThrow(/compose\.yaml or a Dockerfile.* -f\.$/);
});

test('nested repositories and submodules are deployed without what git ignores in them', async () => {
  const git = (path: string, ...words: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...words], {
      cwd: join(folder, path),
      stdio: 'ignore',
    });
  for (const name of ['server.js', '@types/a.d.ts']) write(name);
  for (const inner of ['nested', 'module']) {
    for (const name of ['a.js', '.env', 'key.pem', 'node_modules/b/b.js']) write(`${inner}/${name}`);
    write(`${inner}/.gitignore`, '*.pem');
    for (const words of [['init'], ['add', 'a.js'], ['commit', '-m', 'first']]) git(inner, ...words);
  }
  const expected = [
    '@types/a.d.ts',
    'module/.gitignore',
    'module/a.js',
    'nested/.gitignore',
    'nested/a.js',
    'server.js',
  ];
  expect(appIn(folder).files.toSorted()).toEqual(expected);
  git('.', 'init');
  git('.', 'add', 'module');
  await unpack(await packed(folder, appIn(folder).files), join(folder, 'unpacked'));
  const unpacked = readdirSync(join(folder, 'unpacked'), { recursive: true }).map(String);
  expect(unpacked.filter((name) => name.includes('.')).sort()).toEqual(expected);
});

test('a name that looks like a drive is kept, and one that seems to lead upwards is refused', async () => {
  const names = ['a:b.txt', 'b.txt', 'x:b.txt'];
  for (const name of [...names, '..\\x']) write(name, name);

  await unpack(await packed(folder, names), join(folder, 'unpacked'));

  expect(readdirSync(join(folder, 'unpacked')).sort()).toEqual(names);
  await expect(packed(folder, ['..\\x'])).rejects.toThrow('Rename it');
});

test('a line of a Procfile that cannot run is refused with its number', () => {
  write('Procfile', 'web: node server.js\nnode migrate.js\n');
  expect(() => appIn(folder)).toThrow(/^Procfile:2:1: Write NAME: COMMAND.*\n +2 \| node migrate\.js\n1 problem/);
});

test.each(['Selfman.yaml', 'selfman.yaml.txt', '.selfman.yaml', 'selfman (1).yml'])('%s is refused', (name) => {
  write('index.html');
  write(name, 'services: { web: { static: . } }');

  expect(() => appIn(folder)).toThrow(`${name} is not read. Rename it to selfman.yaml.`);
});
