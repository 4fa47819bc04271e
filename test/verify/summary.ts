import { longTiers, shortTiers, tierOf } from './tiers.ts';
import { hasFailed, type Verdicts } from './verdicts.ts';

/** Returns a table with the last verdicts of each tier, and a line for each failed or flaky test. */
export function summaryOf(tests: readonly string[], verdicts: Verdicts): string {
  const head = ['TIER', 'TESTS', 'PASSED', 'FLAKY', 'FAILED', 'NO VERDICT', 'MINUTES'];
  const body = [...shortTiers, ...longTiers].map((tier) => {
    const rows = tests.filter((test) => tierOf(test) === tier).map((test) => verdicts[test]);
    const count = (verdict: string) => rows.filter((row) => (row?.verdict ?? 'interrupted') === verdict).length;
    const seconds = rows.reduce((sum, row) => sum + (row?.seconds ?? 0), 0);

    return [tier, rows.length, ...['passed', 'flaky', 'failed', 'interrupted'].map(count), Math.round(seconds / 60)];
  });

  const table = [head, ...body].map((cells) => cells.map((cell) => String(cell).padEnd(12)).join(''));
  const failures = tests.flatMap((test) => {
    const row = verdicts[test];

    return hasFailed(row) ? [row.verdict, test, row.reason].filter(Boolean).join(': ') : [];
  });

  return [...table, ...failures].map((line) => line.trimEnd()).join('\n');
}
