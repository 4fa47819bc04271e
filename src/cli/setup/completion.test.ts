import { execFileSync } from 'node:child_process';
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { completion } from './completion.ts';

const program = new Command('selfman');
program.command('ca').alias('authority').option('--new').option('--data <dir>').command('rotate');
program.command('old', { hidden: true }).option('--force');

test.each([
  ['""', 'ca'],
  ['ca ""', 'rotate'],
  ['ca --new ""', 'rotate'],
  ['ca --data a ""', 'rotate'],
  ['authority ""', 'rotate'],
  ['old --', '--force --help'],
  // Without choices the shell completes file names.
  ['ca --data ""', ''],
])('the choices after selfman %s are "%s"', (words, expected) => {
  const script = `${completion(program, 'bash')}_selfman_choices ${words}`;
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' }).trim()).toBe(expected);
});
