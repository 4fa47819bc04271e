import { type App, baseOf, releaseOf } from '../app.ts';
import type { AppPlacements, Run } from '../instance.ts';
import { preparationOf } from '../rollout/rollout.ts';

/** The status of a job. */
export interface JobStatus {
  readonly app: string;
  readonly name: string;
  /** When its last successful run began; missing if none is known. */
  readonly succeededAtMs?: number;
  /** Whether the last run that has ended failed or was lost. Cancelled runs do not count. */
  readonly hasFailed: boolean;
  /** The run that has not ended although later ones were due, and how many of those were left out. */
  readonly stuck?: { readonly id: string; readonly sinceMs: number; readonly skipped: number };
}

export function isRunOf(job: string, { id }: Pick<Run, 'id'>): boolean {
  return id.startsWith(`${job}@`);
}

export function hasEnded({ state }: Run): boolean {
  return state !== 'placed' && state !== 'begun';
}

/** Whether it has ended because an operator has requested that. Its state is `failed`, which earlier versions know. */
export function wasCancelled({ state, problem, cancellation }: Run): boolean {
  return state === 'failed' && problem === cancellation;
}

/** Whether it is the release command. */
export function isPreparation({ id, release }: Run): boolean {
  return id === preparationOf(release);
}

export function jobStatusesOf(app: App, { runs }: AppPlacements): readonly JobStatus[] {
  return (releaseOf(app, baseOf(app))?.jobs ?? []).map(({ name }) => {
    const own = runs.filter((run) => isRunOf(name, run));
    const success = own.findLast(({ state }) => state === 'done');
    const last = own.findLast((run) => hasEnded(run) && !wasCancelled(run));
    const { id = '', atMs: sinceMs = 0, skipped = 0 } = own.find((run) => !hasEnded(run)) ?? {};
    return {
      app: app.name,
      name,
      hasFailed: last !== undefined && last.state !== 'done',
      ...(success !== undefined && { succeededAtMs: success.atMs }),
      ...(skipped > 0 && { stuck: { id, sinceMs, skipped } }),
    };
  });
}
