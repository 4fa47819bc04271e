import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { blocksIn, programIn } from './guideBlock.ts';

const root = resolve(import.meta.dirname, '../..');
const pages = ['README.md', ...readdirSync(join(root, 'docs/program')).map((name) => `docs/program/${name}`)];
const programs = pages.flatMap((page) =>
  blocksIn(page).flatMap(({ how, what }) => (how === 'test' ? [{ page, what }] : [])),
);

test('every program in the manual compiles in strict TypeScript', () => {
  const folder = join(root, '.cache/strict-blocks');
  // The programs on the page about the register run beside its example, which is in JavaScript.
  cpSync(join(root, 'examples/register'), folder, { recursive: true });
  try {
    const files = programs.map(({ page, what }) => {
      const file = `${page.replace(/.*\/|\.md$/g, '')}-${what}.ts`;
      writeFileSync(join(folder, file), programIn(page, what));
      return file;
    });
    expect(files.length).toBeGreaterThan(15);
    const settings = '--ignoreConfig --strict --noEmit --allowJs --types node --module nodenext --target es2023';
    const words = [join(root, 'node_modules/typescript/bin/tsc'), ...settings.split(' '), ...files];
    expect(spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' }).stdout).toBe('');
  } finally {
    rmSync(folder, { recursive: true });
  }
});
