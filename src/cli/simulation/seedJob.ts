import { escapeText, runGuarded } from '../../simulator/guard/index.ts';
import { checkRepeats, type RunReport, runSeed, scenarios } from '../../simulator/index.ts';

export interface SeedJob {
  readonly scenario: string;
  readonly seed: number;
  /** Whether the seed runs twice, to check that both traces are equal. */
  readonly isRepeated: boolean;
}

export function runJob({ scenario, seed, isRepeated }: SeedJob): RunReport {
  const chosen = scenarios.find(({ name }) => name === scenario)!;
  const report = runReporting(() => runSeed(chosen, seed));
  return isRepeated ? { ...report, violations: [...report.violations, ...checkRepeats(chosen, report)] } : report;
}

/** Runs with guards, and adds each access to the world outside the simulation to the violations. */
export function runReporting(run: () => RunReport): RunReport {
  const { result, escapes } = runGuarded(run);
  return { ...result, violations: [...escapes.map(escapeText), ...result.violations] };
}
