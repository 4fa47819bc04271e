import { readFileSync, writeFileSync } from 'node:fs';
import { attempt, type Result } from '../../foundation/base/index.ts';
import {
  type AnyTrial,
  type AnyTrialReport,
  exploreFile,
  type FileExploration,
  judged,
  loadTrial,
  runTrial,
  type Verdict,
} from '../../simulator/explorer/index.ts';
import { type RunOptions, replay, shrinkTrial, stepText, type TrialScript } from '../../simulator/index.ts';
import { Exit } from '../core/exit.ts';
import { counted, table } from '../core/format.ts';
import { isTraceWanted, optionsOf, type RunFlags, showTrace } from '../simulation/showRun.ts';
import { showShrinking } from '../simulation/shrink.ts';
import { showProgress, violationsShown } from '../simulation/tally.ts';

/** Maximum number of lines printed for a violation. */
const violationLines = 40;

/** Runs seeds of the trial in a file on all cores and prints the results. Exits with code 1 if a check failed. */
export async function trial(file: string, flags: RunFlags): Promise<void> {
  const { seed, seeds } = flags;
  const own = valueOr(2, await loadTrial(file));
  const isOfOne = isTraceWanted(flags) || flags.shrink || flags.replay !== undefined;
  if (isOfOne && seeds > 1) throw new Exit(2, 'This works for a single run only: pass one --seed, without --seeds.');
  if (flags.shrink) return shrink(own, file, flags);

  if (flags.replay !== undefined) {
    const script = readScript(own, flags.replay);
    return show(flags, (options) => judged(() => replay(own, script, options)));
  }

  if (isOfOne) return show(flags, (options) => runTrial(own, { file, seed, isRepeated: false }, options));

  const startedMs = performance.now();
  const onProgress = (done: number, failed: number): void => showProgress(done, seeds, failed);
  const options = { seed, seeds, failuresMax: Number.POSITIVE_INFINITY, onProgress };
  print(file, valueOr(2, await exploreFile(file, options)), (performance.now() - startedMs) / 1_000);
}

function valueOr<T>(code: number, outcome: Result<T, string>): T {
  if (!outcome.ok) throw new Exit(code, outcome.error);
  return outcome.value;
}

function print(file: string, { seeds, failures, coverage, simulatedMs }: FileExploration, seconds: number): void {
  for (const report of failures) printFailure(file, report);
  const rows = Object.entries(coverage).map(([name, count]) => [name, String(count)]);
  console.log(`\n${table(['WHAT HAPPENED', 'TIMES'], rows)}`);
  const hours = simulatedMs / 3_600_000;
  console.log(`\n${counted(seeds, 'seed')}, ${hours.toFixed(2)} simulated hours in ${seconds.toFixed(0)} s.`);
  if (failures.length > 0) throw new Exit(1, `${failures.length} of ${seeds} runs failed.`);
}

function printFailure(file: string, { trial: name, seed, violations }: Verdict): void {
  console.log(`\n${name}, seed ${seed}: ${counted(violations.length, 'violation')}`);
  for (const text of violations.slice(0, violationsShown)) console.log(`  ${shortened(text)}`);
  console.log(`  print its trace: selfman trial ${file} --seed ${seed} --trace`);
  console.log(`  find fewer steps: selfman trial ${file} --seed ${seed} --shrink`);
}

function shortened(text: string): string {
  return text.split('\n').slice(0, violationLines).join('\n  ');
}

/** Prints or draws the trace of one run, then its violations. */
function show(flags: RunFlags, run: (options: RunOptions) => AnyTrialReport): void {
  const report = run(optionsOf({ ...flags, trace: true }));
  if (showTrace(report, flags.svg)) return;
  const { traceHash, violations } = report;
  for (const text of violations) console.log(`\n${shortened(text)}`);
  console.log(`\ntrace hash: ${traceHash}`);
  if (violations.length > 0) throw new Exit(1, 'The run failed.');
}

/** Runs a seed. If it fails, prints the fewest steps that still fail and writes them to a script. */
function shrink(own: AnyTrial, file: string, { seed, save }: RunFlags): void {
  const shrunk = shrinkTrial(own, seed, { onProgress: showShrinking });
  if (process.stderr.isTTY) process.stderr.write('\n');
  if (shrunk === undefined) {
    return console.log(
      `There is nothing to shrink: seed ${seed} of ${own.name} passes, or its steps alone do not reproduce the failure. See its trace with --trace.`,
    );
  }

  const kept = save ?? `${own.name}-${seed}.json`;
  writeFileSync(kept, `${JSON.stringify(shrunk.script, undefined, 1)}\n`);
  console.log(`Shrunk to ${counted(shrunk.script.steps.length, 'step')} in ${counted(shrunk.runs, 'run')}:\n`);
  for (const step of shrunk.script.steps) console.log(stepText(step));
  console.log(`\n${shortened(shrunk.report.violations[0]!)}`);
  throw new Exit(1, `\nRun them again: selfman trial ${file} --replay ${kept}`);
}

function readScript(own: AnyTrial, file: string): TrialScript<unknown> {
  const text = readFileSync(file, 'utf8');
  const script = attempt(() => JSON.parse(text) as TrialScript<unknown>);
  if (script?.trial !== own.name || typeof script.seed !== 'number' || !Array.isArray(script.steps)) {
    throw new Exit(2, `${file} is not a script of the trial ${own.name}. Make one with --shrink.`);
  }
  return script;
}
