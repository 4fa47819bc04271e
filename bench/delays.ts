/** Compares the delays after faults with their goals: npm run bench -- delays [PART OF A PATH ...]. It needs root. */
import { execFileSync } from 'node:child_process';
import { delayLine } from '../test/fixtures/delay.ts';

const run = (program: string, ...words: string[]): string =>
  execFileSync(program, words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'], maxBuffer: 2 ** 28 });

const filters = process.argv.slice(2);
const measuring = run('git', 'grep', '-lE', '(noteDelay|loseEachMachine)\\(', '--', 'test/*.test.ts')
  .trim()
  .split('\n');
const files = measuring.filter((file) => filters.length === 0 || filters.some((part) => file.includes(part)));
if (files.length === 0) throw new Error(`No such test notes a delay. Choose from:\n${measuring.join('\n')}`);

console.log('| delay of | ms | of its goal | met |\n|---|---|---|---|');
for (const file of files) {
  const output = run('env', 'NO_COLOR=1', 'npx', 'vitest', 'run', file);

  for (const { groups } of output.matchAll(delayLine)) {
    const { what, ms, goalMs } = groups!;
    const ratio = Number(ms) / Number(goalMs);
    console.log(`| ${what} | ${ms} | ${ratio.toFixed(2)} | ${ratio <= 1 ? 'yes' : 'NO'} |`);
  }
}
