import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { installPackage } from '../fixtures/packedPackage.ts';
import { fixedCharge } from '../fixtures/store/fixedCharge.ts';
import { wrongBlocks } from './exampleGuide.ts';
import { programIn, readGuide, scriptIn } from './guideBlock.ts';

const page = 'docs/program/app-tests.md';
const folder = mkdtempSync(join(tmpdir(), 'selfman-app-tests-'));
const root = resolve(import.meta.dirname, '../..');

beforeAll(() => void installPackage(folder));
afterAll(() => rmSync(folder, { recursive: true }));

function run(script: string, words = ['--test'], cwd = folder) {
  writeFileSync(join(cwd, 'one.test.mjs'), script);
  const { status, stdout } = spawnSync(process.execPath, [...words, 'one.test.mjs'], {
    cwd,
    encoding: 'utf8',
    timeout: hangMs,
    env: { NO_COLOR: '1' },
  });
  return { status, stdout };
}

test('the booking has under 25 lines, and passes with the packed file under both runners', () => {
  expect(wrongBlocks('program/app-tests', '', ['booking', 'charge'])).toEqual([]);
  expect(programIn(page, 'booking').trimEnd().split('\n').length).toBeLessThan(25);
  expect(run(scriptIn(page, 'booking'))).toMatchObject({ status: 0, stdout: expect.stringContaining('pass 1') });

  symlinkSync(join(root, 'node_modules/vitest'), join(folder, 'node_modules/vitest'));
  const underVitest = run(scriptIn(page, 'booking').replace('node:test', 'vitest'), [
    'node_modules/vitest/vitest.mjs',
    'run',
  ]);
  expect(underVitest).toMatchObject({ status: 0, stdout: expect.stringContaining('1 passed') });
});

test('it passes with the package that peers give to applications', () => {
  const project = mkdtempSync(join(folder, 'hosted-'));
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(join(root, 'dist/client/package'), join(project, 'node_modules/selfman'));

  expect(run(scriptIn(page, 'booking'), ['--test'], project).status).toBe(0);
});

test('the double charge fails as the guide shows, and its fix passes', () => {
  const { status, stdout } = run(scriptIn(page, 'charge'), ['--test', '--test-reporter=spec']);
  expect(status).toBe(1);
  for (const line of /```text\n(.*?)```/s.exec(readGuide('program/app-tests'))![1]!.split('\n'))
    expect(stdout).toContain(line);

  expect(run(fixedCharge().replace('seeds: 100', 'seeds: 30')).status).toBe(0);
});
