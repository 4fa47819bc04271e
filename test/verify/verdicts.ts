import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { z } from 'zod';

export const verdictsPath = 'test/verdicts.json';

const rowSchema = z.strictObject({
  verdict: z.enum(['passed', 'flaky', 'failed', 'interrupted']),
  commit: z.string().regex(/^[0-9a-f]+$/),
  /** Why a failed or flaky test has failed. Its output stays behind on the machine that ran it. */
  reason: z.string().optional(),
  /** The times are those of the last pass. `setUp` is the part outside the cases. */
  seconds: z.number().optional(),
  cpu: z.number().optional(),
  setUp: z.number().optional(),
});

export type Row = z.infer<typeof rowSchema>;
export type Verdicts = Readonly<Record<string, Row>>;

/** One run of a test. */
export type Run =
  | { readonly outcome: 'passed'; readonly times: Pick<Row, 'seconds' | 'cpu' | 'setUp'> }
  | { readonly outcome: 'failed'; readonly reason: string }
  | { readonly outcome: 'interrupted' };

export function hasFailed(row: Row | undefined): row is Row & { verdict: 'failed' | 'flaky' } {
  return row?.verdict === 'failed' || row?.verdict === 'flaky';
}

/** `isFixed`: a commit since the last run names the test in its message. Nothing else makes a failure forgotten. */
export function rowAfter(last: Row | undefined, run: Run, commit: string, isFixed: boolean): Row {
  if (run.outcome === 'failed') return { ...last, verdict: 'failed', commit, reason: run.reason };
  if (run.outcome === 'interrupted') return hasFailed(last) ? last : { ...last, verdict: 'interrupted', commit };
  if (hasFailed(last) && !isFixed) return { ...last, verdict: 'flaky', commit, ...run.times };

  return { verdict: 'passed', commit, ...run.times };
}

export function readVerdicts(): Verdicts {
  if (!existsSync(verdictsPath)) return {};

  try {
    return z.record(z.string(), rowSchema).parse(JSON.parse(readFileSync(verdictsPath, 'utf8')));
  } catch (error) {
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new Error(
      `${verdictsPath} is invalid. Correct it, or restore it from git. After a merge, look for conflict markers.\n${reason}`,
    );
  }
}

/** Replaces one row, and drops those of removed tests. Git can merge changed rows only if a line separates them. */
export function saveVerdict(test: string, row: Row, all: readonly string[]): void {
  const rows = { ...readVerdicts(), [test]: row };
  const lines = all.filter((name) => name in rows).map((name) => `"${name}": ${JSON.stringify(rows[name])}`);

  const draft = `${verdictsPath}.${process.pid}`;
  writeFileSync(draft, `{\n${lines.join(',\n\n')}\n}\n`);
  renameSync(draft, verdictsPath);
}
