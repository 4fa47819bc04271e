import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { check } from './rules.ts';

function sourceFiles(folder = 'src'): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : sourceFiles(path);
    return path.endsWith('.ts') ? [path] : [];
  });
}

test('the source follows the architecture rules', () => {
  const violations = sourceFiles().flatMap((path) => check(path, readFileSync(path, 'utf8')));
  expect(violations).toEqual([]);
});

test('each property is awaited, because its test would otherwise end before it fails', () => {
  const files = [...sourceFiles(), ...sourceFiles('test')];

  expect(files.filter((path) => /(?<!await )fc\.assert\(/.test(readFileSync(path, 'utf8')))).toEqual([]);
});

describe('reports one planted violation of each rule', () => {
  const planted: readonly (readonly [rule: string, path: string, source: string])[] = [
    ['package', 'src/unlisted/box.ts', ''],
    ['package', 'src/cli/apps/unlisted/box.ts', ''],
    ['file name', 'src/store/router/Store_Thing.ts', ''],
    ['file name', 'src/store/router/keyUtils.ts', ''],
    ['file length', 'src/store/router/long.ts', 'f();\n'.repeat(601)],
    ['function length', 'src/store/router/long.ts', `export function f() {${'f();\n'.repeat(61)}}`],
    ['layer', 'src/store/router/up.ts', "import { Peer } from '../../peer/index.ts';"],
    ['layer', 'src/peer/beside.ts', "import { assess } from './health/index.ts';"],
    ['layer', 'src/apps/runner/machine/cycle.ts', "import type { Task } from '../workload/index.ts';"],
    ['layer', 'src/apps/runner/postgres/beside.ts', "import { KeptFolder } from '../folders/index.ts';"],
    ['layer', 'src/peer/process/health/cycle.ts', "import type { PeerServices } from '../http/index.ts';"],
    ['layer', 'src/cli/apps/cycle.ts', "await import('../deploy/deploy.ts');"],
    [
      'entry point',
      'src/store/router/deep.ts',
      "import { Overlay } from '../../foundation/membership/membershipPeer.ts';",
    ],
    [
      'allowed environment',
      'src/store/router/later.ts',
      "import { exclusive } from '../../foundation/component/async/index.ts';",
    ],
    ['restricted package', 'src/peer/world.ts', "import { openFolder } from '../foundation/world/real/index.ts';"],
    [
      'restricted package',
      'src/peer/process/world.ts',
      "import { Universe } from '../../foundation/world/simulated/index.ts';",
    ],
    ['import', 'src/store/router/path.ts', "import { key } from './key.js';"],
    ['external import', 'src/store/router/node.ts', "import { readFileSync } from 'node:fs';"],
    ['external import', 'src/redis/gateway/package.ts', "import { z } from 'zod';"],
    ['impure', 'src/foundation/membership/clock.ts', 'export const now = () => Date.now();'],
    ['impure', 'src/foundation/membership/luck.ts', 'export const luck = () => Math.random();'],
    ['impure', 'src/store/router/later.ts', 'export const later = (f: () => void) => setTimeout(f, 1);'],
    ['impure', 'src/store/router/promise.ts', 'export const promise = Promise.resolve(1);'],
    ['impure', 'src/store/router/global.ts', 'export const all = globalThis;'],
    ['await', 'src/redis/gateway/wait.ts', 'export async function wait() {}'],
    ['default export', 'src/store/router/nameless.ts', 'export default 1;'],
    ['tuple assignment', 'src/store/router/packed.ts', 'const [a, b] = [1, 2] as const;'],
    ['tuple assignment', 'src/store/router/packed.ts', '[a, b] = [b, a + b];'],
    ['literal spread', 'src/store/router/packed.ts', 'const a = { ...{ b, c }, d };'],
    ['return void', 'src/store/router/packed.ts', 'function f() { return void g(); }'],
    ['erasable', 'src/store/router/colour.ts', 'export enum Colour { Red }'],
  ];
  test.each(planted)('%s: %s', (rule, path, source) => {
    expect(check(path, source).map((violation) => violation.rule)).toContain(rule);
  });
});

test.each([
  ['a swap', '[a[i], a[j]] = [a[j]!, a[i]!];'],
  ['a conditional field', 'const a = { ...(b && { b }) };'],
  ['any number of comments and blank lines', `function f() {${'\n// é\n/*\n */\n'.repeat(601)}}`],
])('allows %s', (_name, source) => {
  expect(check('src/store/router/plain.ts', source)).toEqual([]);
});

describe('the compiler and the linter enforce purity too', () => {
  function withFile(pkg: string, source: string, verify: (path: string) => void): void {
    const folder = mkdtempSync(join('src', pkg, 'planted'));
    try {
      const path = join(folder, 'planted.ts');
      writeFileSync(path, source);
      verify(path);
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  test('the compiler has no Node types in a pure package', () => {
    withFile('store/router', 'export const id: number = process.pid;\n', (path) => {
      const config = 'src/store/router/planted.tsconfig.json';
      writeFileSync(
        config,
        JSON.stringify({
          extends: '../../../tsconfig.base.json',
          compilerOptions: { noEmit: true, composite: false },
          files: [join('../../..', path)],
        }),
      );
      try {
        const tsc = spawnSync('node_modules/.bin/tsc', ['-p', config], { encoding: 'utf8' });
        expect(tsc.stdout).toContain("Cannot find name 'process'");
      } finally {
        rmSync(config);
      }
    });
  });

  test('the linter rejects nondeterministic globals', () => {
    withFile('store/router', 'export const now = (): number => Date.now();\n', (path) => {
      const lint = spawnSync('node_modules/.bin/biome', ['lint', path], { encoding: 'utf8' });
      expect(lint.status).not.toBe(0);
      expect(lint.stderr + lint.stdout).toContain('noRestrictedGlobals');
    });
  });
});

test('no unit test sets a time limit of its own, which a slow machine would exceed', () => {
  const files = [...sourceFiles(), ...sourceFiles('test')];
  const limit = /[{,] timeout: \d|^\}, [\d_]+\);$/m;
  const limited = files.filter((file) => /\/\w+\.test\.ts$/.test(file) && limit.test(readFileSync(file, 'utf8')));
  expect(limited).toEqual([]);
});

test.each(['src/apps/runner/build', 'src/apps/runner/copier'])(
  '%s is installed alone, and imports nothing else',
  (folder) => {
    const importsOf = (file: string) =>
      [...readFileSync(file, 'utf8').matchAll(/^import (?!type )[^;]* from '(?!node:)(.+)'/gm)].map(([, source]) =>
        source.startsWith('.') ? join(dirname(file), source) : source,
      );

    const files = sourceFiles(folder).filter((file) => !file.endsWith('.test.ts'));
    expect(files.flatMap(importsOf).filter((path) => !path.startsWith(`${folder}/`))).toEqual([]);
  },
);
