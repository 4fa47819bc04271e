import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sized } from '../fixtures/size.ts';
import { programIn, scriptIn } from '../manual/guideBlock.ts';

const root = resolve(import.meta.dirname, '../..');
/** npm installs all packages and compiles the source, on a machine that may be busy. */
const installMsMax = 400_000;
const examples = { embedded: 'docs/program/client.md', library: 'docs/program/simulator.md' };
let folder: string;

/** A repository with the files of this checkout, as they are now. */
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-install-'));
  const listed = run(root, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  const repository = join(folder, 'repository');
  for (const path of listed.split('\0')) {
    if (path !== '') cpSync(join(root, path), join(repository, path), { force: true });
  }
  run(repository, 'git', 'init', '--quiet');
  run(repository, 'git', 'add', '--all');
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  run(repository, 'git', ...author, 'commit', '--quiet', '--message', 'all files');
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function run(cwd: string, command: string, ...words: string[]): string {
  return execFileSync(command, words, {
    cwd,
    encoding: 'utf8',
    maxBuffer: 2 ** 24,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

function clone(name: string): string {
  run(folder, 'git', 'clone', '--quiet', `file://${folder}/repository`, name);
  return join(folder, name);
}

/** A project that has nothing but the package. */
function projectWith(name: string, spec: string): string {
  const project = join(folder, name);
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{ "name": "app", "type": "module" }');
  run(project, 'npm', 'install', '--no-audit', '--no-fund', spec);
  return project;
}

function expectToWork(project: string): void {
  expect(run(project, 'npx', 'selfman', '--version')).toMatch(/^\d+\.\d+\.\d+\n$/);
  for (const [name, page] of Object.entries(examples)) {
    writeFileSync(join(project, `${name}.js`), scriptIn(page, name));
    writeFileSync(join(project, `${name}Typed.ts`), programIn(page, name));
  }
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const typed = Object.keys(examples).map((name) => `${name}Typed.ts`);
  run(project, process.execPath, compiler, '--strict', '--module', 'nodenext', '--target', 'es2023', ...typed);
  for (const ending of ['.js', 'Typed.js']) {
    expect(run(project, process.execPath, `embedded${ending}`)).toContain("value: { colour: 'red' }");
    expect(run(project, process.execPath, `library${ending}`)).toMatch(/^1 holds\n3 linearizable/);
  }
}

test(
  'npm pack in a fresh clone makes a tarball that runs the examples of the manual, and the folder itself can be installed',
  () => {
    const checkout = clone('packed');
    const [{ filename }] = JSON.parse(run(checkout, 'npm', 'pack', '--json')) as [{ filename: string }];
    expectToWork(projectWith('from-tarball', join(checkout, filename)));
    expectToWork(projectWith('from-folder', checkout));
  },
  installMsMax,
);

/** npm builds the package for each of them, with the same script as above. */
const urls = Object.entries({ git: () => `git+file://${folder}/repository`, file: () => `file://${clone('fresh')}` });

test.for(sized({ small: [], large: urls }))('a %s URL works as well', { timeout: installMsMax }, ([kind, url]) =>
  expectToWork(projectWith(`from-${kind}-url`, url())),
);
