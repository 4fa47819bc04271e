import { resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { root } from '../fixtures/checkout.ts';
import { stepNames } from './plan.ts';

export interface Options {
  readonly minutes: number;
  readonly seed: number;
  readonly faults: readonly string[];
  readonly checkout: string;
}

/** Parses the command line. Exits with 2 if it is invalid. */
export function readOptions(): Options {
  return new Command('npm run drill --')
    .option('--minutes <number>', 'time after which no further step begins', wholeNumber, 20)
    .option('--seed <number>', 'chooses the steps, their machines and their lengths', wholeNumber, 1)
    .option('--faults <name,...>', 'faults and actions to choose from, or none', names, stepNames)
    .option('--checkout <folder>', 'built checkout that the machines run', (path) => resolve(path), root)
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse()
    .opts<Options>();
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Use a whole number.');

  return Number(text);
}

function names(text: string): readonly string[] {
  const chosen = text === 'none' ? [] : text.split(',');
  if (chosen.every((name) => stepNames.includes(name))) return chosen;

  throw new InvalidArgumentError(`Use none, or some of ${stepNames.join(', ')}.`);
}
