import { readFileSync, writeFileSync } from 'node:fs';
import {
  parseScript,
  recordSeed,
  type Scenario,
  type Script,
  scenarioNamed,
  scriptText,
  shrink,
  stepText,
} from '../../simulator/index.ts';
import { Exit } from '../core/exit.ts';
import { counted } from '../core/format.ts';

/** Maximum number of lines of the violation that are printed. */
const violationLines = 12;

/** Runs a seed. If it fails, prints the fewest steps that still fail and writes them to a script. */
export function shrinkSeed(scenario: Scenario, seed: number, file: string | undefined): void {
  const { report, script } = recordSeed(scenario, seed);
  if (report.violations.length === 0) {
    console.log(`${scenario.name}, seed ${seed} passes. There is nothing to shrink.`);
    return;
  }

  console.log(`${scenario.name}, seed ${seed} fails; looking for fewer than ${script.steps.length} steps ...`);
  const shrunk = shrink(scenario, script, report.violations, { onProgress: showShrinking });
  if (process.stderr.isTTY) process.stderr.write('\n');
  if (shrunk === undefined) {
    throw new Exit(
      1,
      'The steps alone do not reproduce the failure, which also depends on the seed. See its trace with --trace.',
    );
  }

  const kept = file ?? `${scenario.name}-${seed}.json`;
  writeFileSync(kept, scriptText(shrunk.script));
  console.log(`\nShrunk to ${counted(shrunk.script.steps.length, 'step')} in ${counted(shrunk.runs, 'run')}:\n`);
  for (const step of shrunk.script.steps) console.log(stepText(step));
  console.log(`\n${shrunk.report.violations[0]!.split('\n').slice(0, violationLines).join('\n')}`);
  throw new Exit(1, `\nRun them again: selfman simulate --replay ${kept} --trace`);
}

export function showShrinking(runs: number, steps: number): void {
  if (process.stderr.isTTY) process.stderr.write(`\r${runs} runs, ${steps} steps left   `);
}

/** Reads a script from a file and finds its scenario. */
export function readScript(file: string): { readonly scenario: Scenario; readonly script: Script } {
  const script = parseScript(readFileSync(file, 'utf8'));
  if (!script.ok) throw new Exit(2, `${file} is not a script: ${script.error}. Make one with --shrink.`);
  const scenario = scenarioNamed(script.value.scenario);
  if (scenario === undefined)
    throw new Exit(2, `${file} is for the scenario ${script.value.scenario}, which does not exist.`);
  return { scenario, script: script.value };
}
