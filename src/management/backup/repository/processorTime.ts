import { readFileSync } from 'node:fs';
import { attempt } from '../../../foundation/base/index.ts';

/** Linux counts in hundredths of a second, whatever its timer does. */
const tickMs = 10;

/** Returns the processor time of all threads of a process; undefined if it has ended, or without `/proc`. */
export function processorMsOf(pid: number): number | undefined {
  const text = attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  if (text === undefined) return undefined;

  // The name of the program comes before, and may have spaces.
  const [userTicks, systemTicks] = text
    .slice(text.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11);
  return (Number(userTicks) + Number(systemTicks)) * tickMs;
}
