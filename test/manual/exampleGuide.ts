import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { hangMs } from '../fixtures/hangLimit.ts';
import { blocksIn } from './guideBlock.ts';

const root = resolve(import.meta.dirname, '../..');

/** Runs an example as a user would: what it printed, line by line. */
export function runExample(path: string): string[] {
  const words = [join(root, 'examples', path)];
  return execFileSync(process.execPath, words, { encoding: 'utf8', timeout: hangMs }).trimEnd().split('\n');
}

/**
 * Returns the invalid programs of a guide: those without a preceding mark, those that a test should run but that no
 * test names, and those that do not appear verbatim in the example.
 */
export function wrongBlocks(guide: string, example: string, tested: readonly string[]): string[] {
  return blocksIn(`docs/${guide}.md`).flatMap(({ how, what, code }) => {
    if (how === 'test') return tested.includes(what) ? [] : [`no test runs ${what}`];
    // A part runs with the tested programs after it.
    if (how === 'part') return [];
    if (how === undefined) return [`nothing is said of: ${code}`];
    const source = readFileSync(join(root, 'examples', example, what), 'utf8');
    return source.includes(code) ? [] : [`${what} has not: ${code}`];
  });
}
