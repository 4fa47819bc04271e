/** `npm run hosting-seeds`: runs seeds of the hosting world, and counts their violations by invariant. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { type CommandName, commandNames, runHostingSeed } from '../../dist/simulator/hosting/index.js';

interface Flags {
  readonly seed: number;
  readonly seeds?: number;
  readonly minutes?: number;
  readonly commands?: readonly CommandName[];
  readonly volume?: boolean;
  readonly trace?: boolean;
}

const seedsShown = 8;

function wholeNumberOf(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError('Use a whole number of up to nine digits.');

  return Number(text);
}

/** The seeds by the sentences that they have caused, without the numbers of schemas and releases. */
type Findings = Map<string, number[]>;

function addTo(findings: Findings, texts: readonly string[], seed: number): void {
  for (const kind of new Set(texts.map((text) => text.replace(/(?<=schema |v)\d+/, 'N'))))
    findings.set(kind, [...(findings.get(kind) ?? []), seed]);
}

function print(findings: Findings, count: number, prefix = ''): void {
  for (const [kind, seeds] of [...findings].sort())
    console.log(
      `${prefix}${kind}\n  ${seeds.length} of ${count} seeds, such as ${seeds.slice(0, seedsShown).join(', ')}`,
    );
}

async function run(flags: Flags): Promise<void> {
  const { seed: first, minutes, seeds = minutes ? Infinity : 1, commands, volume, trace } = flags;
  const violations: Findings = new Map();
  const limits: Findings = new Map();
  const endMs = performance.now() + (minutes ?? Infinity) * 60_000;
  const cpuBefore = process.cpuUsage();
  let count = 0;

  for (; count < seeds && performance.now() < endMs; count++) {
    const seed = first + count;
    const report = await runHostingSeed(seed, { commands, hasVolume: volume, trace: trace ? {} : undefined });
    for (const line of report.trace) console.log(line);

    addTo(violations, report.violations, seed);
    addTo(limits, report.limits, seed);
  }

  const { user, system } = process.cpuUsage(cpuBefore);
  const seconds = (user + system) / 1e6 / Math.max(1, count);
  console.log(`Seeds: ${count}, from ${first} on, with ${seconds.toFixed(2)} s of processor time each.`);
  print(limits, count, 'Known limit of ');
  print(violations, count);

  if (violations.size === 0) console.log('No invariant was violated.');
  else process.exitCode = 1;
}

await new Command('npm run hosting-seeds --')
  .option('--seed <n>', 'the first seed', wholeNumberOf, 1)
  .option('--seeds <n>', 'the number of seeds (default: 1, or no limit with --minutes)', wholeNumberOf)
  .option('--minutes <n>', 'begin no further seed after this time', wholeNumberOf)
  .addOption(new Option('--commands <names...>', 'the only commands of the operators').choices(commandNames))
  .option('--volume', 'give the application a volume in each seed')
  .option('--trace', 'print the commands, faults and changes of the records')
  .action(run)
  .parseAsync();
