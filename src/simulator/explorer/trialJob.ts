import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { failure, type Result, success } from '../../foundation/base/index.ts';
import { escapeText, runGuarded } from '../guard/index.ts';
import { checkTrialRepeats, type RunOptions, simulate, type Trial, type TrialReport } from '../index.ts';

/** A trial with calls and answers of any type. */
export type AnyTrial = Trial<unknown, unknown>;
/** The report of such a trial. */
export type AnyTrialReport = TrialReport<unknown, unknown>;
/**
 * The part of a report that can be sent between threads. Calls and answers may be of any type, so they are left out.
 */
export type Verdict = Omit<AnyTrialReport, 'exchanges'>;

/** A job for a thread: one seed of the trial in a file. */
export interface TrialJob {
  readonly file: string;
  readonly seed: number;
  /** Whether to run the seed twice and compare the traces. */
  readonly isRepeated: boolean;
}

/** Loads the trial that a module exports as `trial`, or returns why that is impossible. */
export async function loadTrial(file: string): Promise<Result<AnyTrial, string>> {
  if (!existsSync(file)) return failure(`There is no file ${file}: name the module that exports the trial.`);

  const module = await importOf(file);
  if (!module.ok) return module;

  const { trial } = module.value as { readonly trial?: Partial<AnyTrial> };
  const isTrial = typeof trial?.name === 'string' && typeof trial.peers === 'number' && Array.isArray(trial.checks);
  if (!isTrial || trial.program === undefined || trial.course === undefined) {
    return failure(`${file} exports no trial: write export const trial = { name, peers, program, course, checks }.`);
  }

  return success(trial as AnyTrial);
}

async function importOf(file: string): Promise<Result<unknown, string>> {
  try {
    return success((await import(pathToFileURL(resolve(file)).href)) as unknown);
  } catch (thrown) {
    return failure(`${file} cannot be loaded: ${thrown instanceof Error ? thrown.message : String(thrown)}.`);
  }
}

/** Runs one seed. Nondeterminism, and a trace that does not repeat, count as violations. */
export function runTrial(trial: AnyTrial, { seed, isRepeated }: TrialJob, options: RunOptions = {}): AnyTrialReport {
  const report = judged(() => simulate(trial, seed, options));
  return isRepeated ? { ...report, violations: [...report.violations, ...checkTrialRepeats(trial, report)] } : report;
}

/** The report of a run. Nondeterminism counts as a violation. */
export function judged(run: () => AnyTrialReport): AnyTrialReport {
  const { result, escapes: nondeterminisms } = runGuarded(run);
  return { ...result, violations: [...nondeterminisms.map(escapeText), ...result.violations] };
}
