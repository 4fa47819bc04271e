import { appendFileSync } from 'node:fs';
import type { Reporter } from 'vitest/node';

/** The variable with the path of the file that gets one line of JSON for each case. */
export const casesVariable = 'SELFMAN_CASES';

export interface CaseResult {
  readonly name: string;
  readonly state: 'passed' | 'failed' | 'skipped' | 'pending';
  readonly ms: number;
  /** The message of its first error. */
  readonly error?: string | undefined;
}

// Tests of mutants start Vitest again, and its failures are not theirs.
const path = process.env[casesVariable];
delete process.env[casesVariable];

/** Writes each result at once, so that a failure is known even if the run is interrupted. */
export const caseReporter: Reporter = {
  onTestCaseResult(test) {
    const result: CaseResult = {
      name: test.fullName,
      state: test.result().state,
      ms: test.diagnostic()?.duration ?? 0,
      error: test.result().errors?.[0]?.message,
    };

    if (path !== undefined) appendFileSync(path, `${JSON.stringify(result)}\n`);
  },

  /** CI runs the short tiers without `verify`, and Vitest alone accepts a skipped case. */
  onTestRunEnd(files) {
    if (!process.env['CI']) return;

    for (const test of files.flatMap((file) => [...file.children.allTests('skipped')])) {
      console.error(`The case "${test.fullName}" was skipped, which fails a run of CI.`);
      process.exitCode = 1;
    }
  },
};
