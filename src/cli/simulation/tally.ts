import { coverageNames, type RunReport, type Scenario } from '../../simulator/index.ts';
import { Exit } from '../core/exit.ts';
import { counted, table } from '../core/format.ts';

/** Minimum percentage of the seeds of a scenario in which each of its targets must happen. */
const coverageLeastPercent = 5;
/** Minimum number of seeds for that check. */
const seedsThatTell = 20;
/** Maximum number of violations printed for a seed. */
export const violationsShown = 5;

/** Results of the seeds of one scenario. */
export class Tally {
  readonly scenario: Scenario;
  readonly failed: RunReport[] = [];
  readonly seen = new Map<string, number>();
  runs = 0;
  simulatedMs = 0;
  #operations = 0;
  #faults = 0;

  constructor(scenario: Scenario) {
    this.scenario = scenario;
  }

  count(report: RunReport): void {
    this.runs++;
    this.simulatedMs += report.simulatedMs;
    this.#operations += report.operations;
    this.#faults += report.faults;
    for (const name of report.seen) this.seen.set(name, (this.seen.get(name) ?? 0) + 1);
    if (report.violations.length > 0) this.failed.push(report);
  }

  row(): string[] {
    return [
      this.scenario.name,
      String(this.runs),
      String(this.failed.length),
      String(this.#operations),
      String(this.#faults),
      (this.simulatedMs / 3_600_000).toFixed(2),
      ...coverageNames.map((name) => `${Math.round(((this.seen.get(name) ?? 0) / this.runs) * 100)}%`),
    ];
  }
}

export function printTallies(tallies: readonly Tally[], seed: number, seconds: number): void {
  const rows = tallies.map((tally) => tally.row());
  console.log(`\n${table(['SCENARIO', 'SEEDS', 'FAILED', 'OPERATIONS', 'FAULTS', 'HOURS', ...coverageNames], rows)}`);

  const hours = tallies.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0) / 3_600_000;
  const runs = tallies.reduce((sum, one) => sum + one.runs, 0);
  const bad = tallies.reduce((sum, one) => sum + one.failed.length, 0);
  const came = `${counted(runs, 'seed')}, ${bad} failed, ${hours.toFixed(2)} simulated hours`;
  console.log(`\n${came} in ${seconds.toFixed(0)} s, from seed ${seed} on.`);
}

/** Prints the violations of one run. Called at once, because a long search may be interrupted. */
export function printFailure({ scenario: name, seed, violations }: RunReport): void {
  if (violations.length === 0) return;
  console.log(`\n${name}, seed ${seed}: ${violations.length} violations`);
  for (const violation of violations.slice(0, violationsShown)) console.log(`  ${violation}`);
  console.log(`  print its trace: npm run simulate -- --scenario ${name} --seed ${seed} --trace`);
  console.log(`  find fewer steps: npm run simulate -- --scenario ${name} --seed ${seed} --shrink`);
}

/** Throws an `Exit` with code 1 if a run failed, or if the targets of a scenario happened too rarely. */
export function judge(tallies: readonly Tally[], seeds: number): void {
  const failed = tallies.reduce((sum, one) => sum + one.failed.length, 0);
  const unseen = tallies.flatMap(({ scenario, seen, runs }) =>
    scenario.targets
      .filter((name) => runs >= seedsThatTell && ((seen.get(name) ?? 0) / runs) * 100 < coverageLeastPercent)
      .map((name) => `Scenario ${scenario.name}: ${name} happened in fewer than ${coverageLeastPercent}% of its seeds`),
  );
  for (const text of unseen) console.log(`${text}. The scenario does not test what it is meant to.`);
  if (failed > 0 || unseen.length > 0) throw new Exit(1, `${failed} of ${tallies.length * seeds} runs failed.`);
}

/** Prints the progress: on a terminal in place, else a line every 100 seeds. */
export function showProgress(done: number, total: number, failed: number): void {
  if (process.stderr.isTTY) process.stderr.write(`\r${done} of ${total} seeds, ${failed} failed `);
  else if (done % 100 === 0 || done === total) console.error(`${done} of ${total} seeds, ${failed} failed`);
}
