import { overWorkers } from '../../simulator/explorer/index.ts';
import {
  type RunOptions,
  type RunReport,
  repeatEverySeeds,
  runScript,
  runSeed,
  type Scenario,
  scenarioNamed,
  scenarios,
} from '../../simulator/index.ts';
import { Exit } from '../core/exit.ts';
import { runJob, runReporting, type SeedJob } from './seedJob.ts';
import { isTraceWanted, optionsOf, type RunFlags, type ShowFlags, showTrace } from './showRun.ts';
import { readScript, shrinkSeed } from './shrink.ts';
import { judge, printFailure, printTallies, showProgress, Tally } from './tally.ts';
import { type Page, serveViewer } from './viewer.ts';

interface SimulateFlags extends RunFlags {
  readonly scenario: string;
  readonly view?: boolean;
  readonly port: number;
}

/** Maximum seed of the input field on the page. */
const seedOfPageMax = 0xffff_ffff;

/** Runs seeds on all cores and prints the results. Exits with code 1 if a check failed. */
export async function simulate(flags: SimulateFlags): Promise<void> {
  const { scenario, seed, seeds, replay, view, port } = flags;
  if (view) return serveViewer(pageOf(flags), port, seed);
  if (replay !== undefined) return replayScript(replay, flags);

  const chosen = chosenBy(scenario);
  const isOfOne = isTraceWanted(flags) || flags.shrink;
  if (isOfOne && (chosen.length > 1 || seeds > 1)) {
    throw new Exit(2, 'This works for a single run only: pass one --scenario and one --seed, without --seeds.');
  }

  if (flags.shrink) return shrinkSeed(chosen[0]!, seed, flags.save);

  const started = performance.now();
  const tallies = chosen.map((one) => new Tally(one));
  if (isTraceWanted(flags)) return show(chosen[0]!, seed, flags, (options) => runSeed(chosen[0]!, seed, options));

  await runOverWorkers(tallies, seed, seeds);
  const [only] = tallies;
  // If a single seed fails, its trace is printed even without --trace.
  if (tallies.length === 1 && seeds === 1 && only!.failed.length > 0) {
    return show(only!.scenario, seed, { trace: true }, (options) => runSeed(only!.scenario, seed, options));
  }

  printTallies(tallies, seed, (performance.now() - started) / 1000);
  judge(tallies, seeds);
}

function chosenBy(name: string): readonly Scenario[] {
  if (name === 'all') return scenarios;
  const scenario = scenarioNamed(name);
  if (scenario !== undefined) return [scenario];
  throw new Exit(2, `There is no scenario ${name}. Use all or one of ${scenarios.map((one) => one.name).join(', ')}.`);
}

/** Options that do not work with `--view`: the page starts its own run. */
const notWithView: readonly (readonly [keyof SimulateFlags, option: string])[] = [
  ['trace', '--trace'],
  ['only', '--only'],
  ['peer', '--peer'],
  ['until', '--until'],
  ['untilEvent', '--until-event'],
  ['svg', '--svg'],
  ['shrink', '--shrink'],
  ['save', '--save'],
  ['replay', '--replay'],
];

/** The page for the flags. Throws an `Exit` for flags that do not work with `--view`. */
function pageOf(flags: SimulateFlags): Page {
  const { scenario, seed, seeds } = flags;
  const [, refused] = notWithView.find(([name]) => flags[name] !== undefined) ?? [];
  if (refused !== undefined || seeds > 1) {
    const option = refused ?? '--seeds';
    throw new Exit(2, `--view does not work with ${option}. The page starts a run of its own.`);
  }

  if (seed > seedOfPageMax) throw new Exit(2, `Invalid --seed ${seed}. With --view use 0 to ${seedOfPageMax}.`);
  if (scenario === 'all') return 'index';
  if (scenario === 'rings') return 'rings';

  throw new Exit(
    2,
    `There is no page for the scenario ${scenario}. Use --view with --scenario rings or without --scenario.`,
  );
}

function replayScript(file: string, flags: ShowFlags): void {
  const { scenario, script } = readScript(file);
  show(scenario, script.seed, flags, (options) => runScript(scenario, script, options));
}

/** Runs one seed or script, and prints or draws its trace. */
function show(scenario: Scenario, seed: number, flags: ShowFlags, run: (options: RunOptions) => RunReport): void {
  const started = performance.now();
  const report = runReporting(() => run(optionsOf(flags)));
  const tally = new Tally(scenario);
  tally.count(report);
  if (showTrace(report, flags.svg)) return;

  printFailure(report);
  printTallies([tally], seed, (performance.now() - started) / 1000);
  console.log(`trace hash: ${report.traceHash}`);
  judge([tally], 1);
}

async function runOverWorkers(tallies: readonly Tally[], seed: number, seeds: number): Promise<void> {
  const jobs = tallies.flatMap(({ scenario: { name } }) =>
    Array.from(
      { length: seeds },
      (_, i): SeedJob => ({ scenario: name, seed: seed + i, isRepeated: i % repeatEverySeeds === 0 }),
    ),
  );
  const count = (report: RunReport): void => {
    tallies.find(({ scenario }) => scenario.name === report.scenario)!.count(report);
    if (jobs.length > 1) printFailure(report);
    const runs = sumOf(tallies, ({ runs }) => runs);
    const failed = sumOf(tallies, ({ failed }) => failed.length);
    showProgress(runs, jobs.length, failed);
  };
  if (jobs.length === 1) return count(runJob(jobs[0]!));
  await overWorkers<SeedJob, RunReport>({ file: new URL('./seedWorker.js', import.meta.url) }, jobs, count);
}

function sumOf(tallies: readonly Tally[], of: (tally: Tally) => number): number {
  return tallies.reduce((sum, one) => sum + of(one), 0);
}
