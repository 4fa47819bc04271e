/** The changes of runs that operators request. The peers follow the records. */
import { minuteText } from '../../../foundation/base/index.ts';
import { type App, baseOf, releaseOf } from '../app.ts';
import type { AppPlacements, Run } from '../instance.ts';
import { hasEnded, isRunOf } from './jobStatus.ts';
import { keeperFor } from './keeper.ts';

/** The manager chooses the peer of such a run. */
const noPeerYet = '';

/** Requests the end of the selected runs. `reason` becomes their problem. Returns `placed` itself if none runs. */
export function withCancelledRuns(
  placed: AppPlacements,
  reason: string,
  selects: (run: Run) => boolean,
): AppPlacements {
  const isAffected = (run: Run): boolean => !hasEnded(run) && run.cancellation === undefined && selects(run);
  if (!placed.runs.some(isAffected)) return placed;

  return { ...placed, runs: placed.runs.map((run) => (isAffected(run) ? { ...run, cancellation: reason } : run)) };
}

/** Returns a run of a job outside its schedule. Throws a sentence if that cannot begin. `by`: the requester. */
export function manualRunOf(app: App, { runs }: AppPlacements, name: string, by: string, wallMs: number): Run {
  const release = releaseOf(app, baseOf(app));
  const job = release?.jobs.find((one) => one.name === name);
  if (release === undefined || job === undefined)
    throw new Error(
      `${app.name} has no job ${name}. There are ${release?.jobs.map((one) => one.name).join(', ') || 'none'}`,
    );
  if (app.isStopped) throw new Error(`${app.name} is stopped. Run: selfman apps start ${app.name}`);

  const id = `${name}@${minuteText(wallMs).slice(0, -1)}:${String(Math.floor(wallMs / 1_000) % 60).padStart(2, '0')}Z`;
  if (runs.some((run) => run.id === id || (isRunOf(name, run) && !hasEnded(run))))
    throw new Error(`another run of ${name} has just begun, or has not ended. selfman operations shows it`);

  const keeper = keeperFor(release, job.uses);
  const origin = { id, release: release.number, command: job.command, by, atMs: wallMs };

  return { ...origin, ...(keeper && { keeper }), peer: noPeerYet, state: 'placed', life: '', problem: '' };
}
