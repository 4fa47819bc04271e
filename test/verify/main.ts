/** `npm run verify`: runs tests one at a time, and keeps their verdicts. See docs/internals/testing.md. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { size } from '../fixtures/size.ts';
import { gateTests } from './gate.ts';
import {
  commitsAfter,
  gitRefusal,
  hasLocalChanges,
  headCommit,
  isFixedAfter,
  isSince,
  testedCommit,
} from './history.ts';
import { lockMachine } from './machineLock.ts';
import { byUrgency, mayBegin, secondsMaxOf } from './selection.ts';
import { summaryOf } from './summary.ts';
import { runTest } from './testRun.ts';
import { allTests, shortTiers, tierOf } from './tiers.ts';
import { type Row, type Run, readVerdicts, rowAfter, saveVerdict, verdictsPath } from './verdicts.ts';

interface Flags {
  readonly since?: string;
  readonly again?: true;
  readonly gate?: true;
  readonly minutes?: number;
  readonly list?: true;
}

const all = allTests();
const interrupt = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort());

const refusal = gitRefusal();
if (refusal !== undefined) {
  console.error(`verify needs git and a clone of the repository.\n${refusal}`);
  process.exit(2);
}

// The checkout was built once, before this program began.
const builtCommit = testedCommit();
const wasClean = !hasLocalChanges();

/** Whether a run is one that the verdicts speak of. */
function isComparable(): boolean {
  return size === 'small' && wasClean && !hasLocalChanges() && testedCommit() === builtCommit;
}

function minutesOf(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('Use a whole number.');

  return Number(text);
}

function matching(filter: string): readonly string[] {
  const ofTier = all.filter((test) => tierOf(test) === filter);
  const found = ofTier.length > 0 ? ofTier : all.filter((test) => `./${test}`.includes(filter));
  if (found.length === 0) throw new Error(`"${filter}" is neither a tier nor a part of the path of a long test.`);

  return found;
}

/** Returns the tests that are due, in their order. */
function dueTests(filters: readonly string[], flags: Flags): readonly string[] {
  if (flags.gate) return gateTests.flatMap(matching);

  const verdicts = readVerdicts();
  const first = testedCommit(flags.since);
  const isRepeated = flags.again || !isComparable();
  const hasPassed = (row: Row | undefined) => row?.verdict === 'passed' && isSince(row.commit, first);

  const everything = all.filter((test) => flags.minutes === undefined || !shortTiers.some((tier) => tier === test));
  const chosen = filters.length === 0 ? everything : [...new Set(filters.flatMap(matching))];
  const due = chosen.filter((test) => isRepeated || !hasPassed(verdicts[test]));

  return byUrgency(due, verdicts, commitsAfter);
}

/** Runs one test, and returns its verdict. */
async function judge(test: string): Promise<Row['verdict']> {
  const commit = headCommit();
  const last = readVerdicts()[test];
  const isFixed = last !== undefined && isFixedAfter(last.commit, test);
  const save = (run: Run): Row => {
    const row = rowAfter(last, run, commit, isFixed);
    if (isComparable()) saveVerdict(test, row, all);
    return row;
  };

  // If this process is killed, that verdict stays, or the failure of a case.
  save({ outcome: 'interrupted' });
  const secondsMax = secondsMaxOf(size === 'small' ? last : undefined);
  const run = await runTest(test, secondsMax, { interrupt: interrupt.signal, onFailure: save });
  const { verdict, seconds } = save(run);

  if (run.outcome === 'passed') console.log(`== ${verdict} in ${seconds} s: ${test}`);
  if (run.outcome === 'failed') console.log(`== FAILED: ${test}: ${run.reason}`);
  if (!isComparable())
    console.log(
      'The verdict is not saved, because the sizes are large, or the checkout differs from the commit that was built.',
    );

  return run.outcome === 'interrupted' ? run.outcome : verdict;
}

async function verify(filters: readonly string[], flags: Flags): Promise<void> {
  const due = dueTests(filters, flags);
  if (flags.list)
    return console.log([...due, `Tests that are due: ${due.length}`, summaryOf(all, readVerdicts())].join('\n'));

  await lockMachine();

  const counts = { passed: 0, flaky: 0, failed: 0, interrupted: 0 };
  for (const [index, test] of due.entries()) {
    const leftSeconds = (flags.minutes ?? Number.POSITIVE_INFINITY) * 60 - process.uptime();
    if (interrupt.signal.aborted || !mayBegin(readVerdicts()[test], leftSeconds)) continue;

    console.log(`== ${index + 1} of ${due.length}: ${test}`);
    counts[await judge(test)]++;
  }

  const { passed, flaky, failed } = counts;
  const left = due.length - passed - flaky - failed;
  console.log(`\nThe last verdicts in ${verdictsPath}:\n${summaryOf(all, readVerdicts())}\n`);
  if (flaky > 0) console.log('A flaky test has found a bug. Fix it in a commit with the line "Fixes: TEST".');
  if (left > 0) console.log(`Tests that are still due: ${left}. Run the command again to continue.`);
  console.log(`This run: ${passed} passed, ${flaky} flaky, ${failed} failed.`);

  // The parts of CI judge one commit. An earlier failure is not its fault.
  const isPart = flags.gate || flags.minutes !== undefined;
  if (failed > 0 || interrupt.signal.aborted || (flaky > 0 && !isPart)) process.exitCode = 1;
}

const command = new Command('npm run verify --')
  .description('Runs every test that has not passed on this commit: failed and flaky ones first, then the oldest.')
  .argument('[filters...]', 'tiers, or parts of the paths of long tests')
  .option('--since <commit>', 'also accept passes on this commit and later ones')
  .option('--again', 'also run the tests that have passed')
  .option('--minutes <n>', 'begin only long tests whose last pass fits into this time', minutesOf)
  .addOption(new Option('--gate', 'run the long tests that every commit must pass').conflicts(['since', 'minutes']))
  .option('--list', 'show the tests that are due, and run none')
  .action(verify);

await command.parseAsync().catch((error: Error) => command.error(error.message, { exitCode: 2 }));
