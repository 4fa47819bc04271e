import { findingLengthMax } from '../limits.ts';

/**
 * `repairable`: the file system mounts after `e2fsck -p` has changed it. `inconsistent`: it mounts as it is, but a check
 * of all its metadata finds errors.
 */
export type Verdict = 'clean' | 'repairable' | 'inconsistent' | 'unmountable';

/** The verdict by exit codes alone. `unfinished`: the check of all metadata has run out of time. */
export type ExitVerdict = Verdict | 'unfinished';

export interface TrialResult {
  readonly verdict: Verdict;
  /** What `e2fsck` and `mount` have printed. */
  readonly output: string;
}

const routine =
  /^(e2fsck \d|Pass \d|recovering journal|clean,|\d+\/\d+ files|(Clearing|Truncating) orphaned)|check forced\.$/;
const errorFlag = /contains a file system with errors/;
/** A healthy file system has these after a crash, under another clock, or by its normal use. */
const harmless = /in the future|hardware clock|Timestamp|count wrong|orphan|could be (shorter|narrower)|Optimize\?/;

/** `e2fsck -p` exits with 0 after some repairs, and a check that is killed has no exit code. */
export function verdictOf(verdict: ExitVerdict, output: string): Verdict {
  if (verdict === 'unmountable') return verdict;

  // The response to a problem may stand on a line of its own.
  const messages = output.replace(/\n(?=FIXED\.|[\w ]+\? no$)/gm, ' ').split('\n');
  const problems = messages.filter((message) => !harmless.test(message));
  if (problems.some((problem) => problem.endsWith('FIXED.') || errorFlag.test(problem))) return 'repairable';
  if (verdict !== 'unfinished') return verdict;

  return problems.some((problem) => problem.endsWith('? no')) ? 'inconsistent' : 'clean';
}

/** Returns the first error in the output of a trial. The last lines have only general advice. */
export function findingIn(output: string): string {
  const label = /^([0-9a-f]+|\/dev\/loop\d+):\s*/;
  const lines = output.split('\n').map((line) => line.replace(label, '').trim());
  const fallback = errorFlag.test(output) ? 'the kernel has recorded an error' : 'no details';
  const finding = lines.find((line) => line !== '' && !routine.test(line)) ?? fallback;

  return finding
    .replace(/\s+(\w+\? no|FIXED\.)$/, '')
    .replace(/\/dev\/loop\d+/, 'the device')
    .replace(/\s+/g, ' ')
    .replace(/\.$/, '')
    .slice(0, findingLengthMax);
}
