import type { System } from '../../foundation/component/index.ts';
import type { Program } from '../../foundation/world/index.ts';
import type { NetworkConditions } from '../../foundation/world/simulated/index.ts';
import { repeatEverySeeds, trialShrinkRunsMax, triesPerTrialCandidate } from '../limits.ts';
import type { RunOptions } from '../run.ts';
import { type MinimiseOptions, minimise } from '../shrinking/deltaDebugging.ts';
import type { TrialScript } from '../step.ts';
import type { Check } from './check.ts';
import type { Course } from './process.ts';
import { type TrialReport, TrialRun } from './trialRun.ts';

/** A simulation of your own program: how many peers run it, what happens to them, and what must hold. */
export interface Trial<Call, Answer, View = unknown> {
  readonly name: string;
  readonly peers: number;
  /** The same value that runs for real: see `startProgram` of `selfman/world/real`. */
  readonly program: Program<Call, Answer, View>;
  readonly course: Course<Call>;
  readonly checks: readonly Check<Call, Answer, View>[];
  /** How to change a running peer, by the names that `reconfigure` uses. Most changes call `system.reconfigure`. */
  readonly changes?: Readonly<Record<string, (system: System) => void>>;
  readonly network?: Partial<NetworkConditions>;
  /** Time after the last fault in which every `eventually` check must become true. Default: one minute. */
  readonly quietMs?: number;
}

/**
 * Runs one seed: the schedule of the trial, then a quiet phase, then every check. The same seed always gives the same
 * run.
 */
export function simulate<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  seed: number,
  options: RunOptions = {},
): TrialReport<Call, Answer> {
  const run = new TrialRun(trial, { seed, peers: trial.peers }, options);
  run.improvise();
  return run.report();
}

/** The result of many seeds. */
export interface Exploration<Call, Answer> {
  readonly seeds: number;
  /** Reports of the failed seeds. */
  readonly failures: readonly TrialReport<Call, Answer>[];
  /** How often each event happened, over all seeds. A check proves nothing about events that never happened. */
  readonly coverage: Readonly<Record<string, number>>;
  readonly simulatedMs: number;
}

/** Which seeds of a trial to run, and when to stop. */
export interface ExploreOptions {
  /** The first seed. The next integers follow. */
  readonly seed: number;
  readonly seeds: number;
  /** Number of failures after which the exploration stops. Default: 1. */
  readonly failuresMax?: number;
}

/** Runs many seeds. The first one and one in fifty of the others run twice, and fail if the second trace differs. */
export function explore<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  { seed, seeds, failuresMax = 1 }: ExploreOptions,
): Exploration<Call, Answer> {
  const failures: TrialReport<Call, Answer>[] = [];
  const coverage: Record<string, number> = {};
  let simulatedMs = 0;
  let done = 0;

  for (; done < seeds && failures.length < failuresMax; done++) {
    const report = simulate(trial, seed + done);
    const violations = [
      ...report.violations,
      ...(done % repeatEverySeeds === 0 ? checkTrialRepeats(trial, report) : []),
    ];
    if (violations.length > 0) failures.push({ ...report, violations });
    for (const [name, count] of Object.entries(report.coverage)) coverage[name] = (coverage[name] ?? 0) + count;
    simulatedMs += report.simulatedMs;
  }

  return { seeds: done, failures, coverage, simulatedMs };
}

/** Runs the seed of a report again. Returns a violation if the trace differs (SIM-1). */
export function checkTrialRepeats<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  { seed, traceHash }: TrialReport<Call, Answer>,
): string[] {
  const again = simulate(trial, seed).traceHash;
  return again === traceHash
    ? []
    : [`SIM-1: the seed does not repeat: the trace hash was ${traceHash}, and then ${again}`];
}

/**
 * Runs a script: its steps at their times, then a quiet phase, then every check. The run ends at the first violation.
 */
export function replay<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  script: TrialScript<Call>,
  options: RunOptions = {},
): TrialReport<Call, Answer> {
  const run = new TrialRun(trial, script, options);
  run.follow(script.steps);
  return run.report();
}

/** Runs one seed and records its steps as a script. */
export function recordTrial<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  seed: number,
): { readonly report: TrialReport<Call, Answer>; readonly script: TrialScript<Call> } {
  const setting = { seed, peers: trial.peers };
  const run = new TrialRun(trial, setting, {});
  run.improvise();
  return { report: run.report(), script: { trial: trial.name, ...setting, steps: run.steps() } };
}

/** A short script that makes a trial fail, and the report of its run. */
export interface ShrunkTrial<Call, Answer> {
  readonly script: TrialScript<Call>;
  readonly report: TrialReport<Call, Answer>;
  /** Number of runs needed to find it. */
  readonly runs: number;
}

/**
 * Looks for the fewest steps with which a failing seed still fails in the same way, as `shrink` does for the store.
 * Undefined if the seed does not fail, or not even its recorded steps do.
 */
export function shrinkTrial<Call, Answer, View>(
  trial: Trial<Call, Answer, View>,
  seed: number,
  options: MinimiseOptions = {},
): ShrunkTrial<Call, Answer> | undefined {
  const { report, script } = recordTrial(trial, seed);
  if (report.violations.length === 0) return undefined;

  const found = minimise(
    script,
    {
      run: (steps, anotherSeed) => replay(trial, { ...script, steps, seed: anotherSeed }),
      isFault: ({ kind }) => kind === 'fault',
      groupOf: (step) => (step.kind === 'ask' ? `client ${step.client}` : step.kind),
      beginMs: 0,
    },
    report.violations,
    { runsMax: trialShrinkRunsMax, tries: triesPerTrialCandidate, ...options },
  );
  if (found === undefined) return undefined;

  const { steps, seed: failing, report: failed, runs } = found;
  return { script: { ...script, steps, seed: failing }, report: failed, runs };
}
