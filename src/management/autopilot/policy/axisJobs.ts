import { hostingLoops } from '../hostingLoops.ts';
import { loopJobs, loopNames } from '../loop.ts';
import { loops } from '../loops/index.ts';
import type { Axis } from './settings.ts';

const axisByLoop = new Map<string, Axis>([
  ...loops.map(({ name, axis }) => [name, axis] as const),
  ...Object.entries(hostingLoops).map(([name, { axis }]) => [name, axis] as const),
]);

/** Lists the jobs of all loops that one setting of the policy governs. */
export function jobsOf(axis: Axis): string {
  return loopNames
    .filter((name) => axisByLoop.get(name) === axis)
    .map((name) => loopJobs[name])
    .join('; ');
}
