import { oomPointsPerPriority, oomScores } from './limits.ts';

interface Purpose {
  readonly isBuilding?: boolean | undefined;
  readonly isForData?: boolean | undefined;
  readonly priority?: number | undefined;
}

/** Returns the `oom_score_adj` of a process. */
export function oomScoreOf({ isBuilding, isForData, priority = 0 }: Purpose): number {
  if (isBuilding) return oomScores.build;
  return isForData ? oomScores.data : oomScores.instance - oomPointsPerPriority * priority;
}
