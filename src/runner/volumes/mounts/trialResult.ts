import { findingLengthMax } from '../limits.ts';

/**
 * `repairable`: the file system mounts after `e2fsck -p` has changed it. `inconsistent`: it mounts as it is, but a check
 * of all its metadata finds errors.
 */
export type Verdict = 'clean' | 'repairable' | 'inconsistent' | 'unmountable';

export interface TrialResult {
  readonly verdict: Verdict;
  /** What `e2fsck` and `mount` have printed. */
  readonly output: string;
}

const routine = /^(e2fsck \d|Pass \d|recovering journal|clean,|(Clearing|Truncating) orphaned)|check forced\.$/;

/** Returns the first error in the output of a trial. The last lines have only general advice. */
export function findingIn(output: string): string {
  const label = /^([0-9a-f]+|\/dev\/loop\d+):\s*/;
  const lines = output.split('\n').map((line) => line.replace(label, '').trim());
  const finding = lines.find((line) => line !== '' && !routine.test(line)) ?? 'no details';

  return finding
    .replace(/\s+\w+\? no$/, '')
    .replace(/\/dev\/loop\d+/, 'the device')
    .replace(/\s+/g, ' ')
    .replace(/\.$/, '')
    .slice(0, findingLengthMax);
}
