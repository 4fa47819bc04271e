/** `npm run hosting-seeds`: runs seeds of the hosting world, and counts their violations by invariant. */
import { Command, InvalidArgumentError } from 'commander';
import { runHostingSeed } from '../../dist/simulator/hosting/index.js';

interface Flags {
  readonly seed: number;
  readonly seeds: number;
  readonly trace?: boolean;
}

const seedsShown = 8;

function wholeNumberOf(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('Use a whole number of up to nine digits.');

  return Number(text);
}

async function run({ seed: first, seeds, trace }: Flags): Promise<void> {
  const failedSeeds = new Map<string, number[]>();

  for (let seed = first; seed < first + seeds; seed++) {
    const report = await runHostingSeed(seed, trace ? {} : undefined);
    for (const line of report.trace) console.log(line);

    const kinds = new Set(report.violations.map((text) => text.replace(/(?<=schema |v)\d+/, 'N')));
    for (const kind of kinds) failedSeeds.set(kind, [...(failedSeeds.get(kind) ?? []), seed]);
  }

  for (const [kind, failed] of [...failedSeeds].sort())
    console.log(`${kind}\n  ${failed.length} of ${seeds} seeds, such as ${failed.slice(0, seedsShown).join(', ')}`);

  if (failedSeeds.size === 0) console.log('No invariant was violated.');
  else process.exitCode = 1;
}

await new Command('npm run hosting-seeds --')
  .option('--seed <n>', 'the first seed', wholeNumberOf, 1)
  .option('--seeds <n>', 'the number of seeds', wholeNumberOf, 1)
  .option('--trace', 'print the commands, faults and changes of the records')
  .action(run)
  .parseAsync();
