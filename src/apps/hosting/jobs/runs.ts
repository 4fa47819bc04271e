import { isInFuture, minuteText } from '../../../foundation/base/index.ts';
import { baseOf, isUnprepared, type Job, releaseOf } from '../app.ts';
import { canRunOn } from '../containers/requirements.ts';
import type { AppPlacements, Host, Run } from '../instance.ts';
import { onceStartMs, runLateMsMax, runStuckMsMin, runsKept } from '../limits.ts';
import type { AppSnapshot } from '../placement.ts';
import { isClosed, isHeldBack } from '../points/guard.ts';
import { preparationOf } from '../rollout/rollout.ts';
import { hasEnded, isPreparation, isRunOf, wasCancelled } from './jobStatus.ts';
import { awaitsFolder, holderFor, keeperFor } from './keeper.ts';
import { modelOf } from './runModel.ts';
import { lastDue, parseSchedule } from './schedule.ts';

/**
 * Places the runs that are due: jobs by their schedules, and the preparation of a release. A run is named after its
 * minute, so any manager creates it only once, and one that has begun is never placed again (HOST-2).
 */
export function placeRuns(snapshot: AppSnapshot): AppPlacements {
  const { placed, app, wallMs } = snapshot;
  const due = hostFor(snapshot) === undefined ? [] : [...preparation(snapshot), ...jobs(snapshot)];
  const known = placed.runs.map((run) => {
    if (hasEnded(run)) return run;

    const isBlocking = due.some(({ id, isJob, blockedBy }) => isJob && blockedBy === run && id !== run.id);
    const isStuck = ageOf(run, snapshot) >= runStuckMsMin && isBlocking;
    return follow(isStuck ? { ...run, skipped: (run.skipped ?? 0) + 1 } : run, snapshot);
  });

  const begun = due.filter(({ blockedBy, id }) => blockedBy === undefined && known.every((run) => run.id !== id));
  const runs = begun.map(({ id, release, command, keeper }) => ({
    id,
    release,
    command,
    ...fresh,
    ...(keeper && { keeper }),
    peer: hostFor(snapshot, keeper, release)!.peer,
    atMs: wallMs,
  }));
  const jobsUntilMs = due.some(({ isJob }) => isJob) ? wallMs : placed.jobsUntilMs;

  // Write only if something changed: each write makes concurrent status updates retry.
  const isSame =
    runs.length === 0 && jobsUntilMs === placed.jobsUntilMs && known.every((run, i) => run === placed.runs[i]);
  if (isSame) return placed;
  return { ...placed, runs: remembered([...known, ...runs], releaseOf(app, baseOf(app))?.jobs ?? []), jobsUntilMs };
}

/**
 * Only finished runs are removed, because any other would begin again. Each job keeps its last run, the last
 * one that was not cancelled, and its last success.
 */
function remembered(runs: readonly Run[], jobs: readonly Job[]): readonly Run[] {
  const ended = runs.filter(hasEnded);
  const last = jobs.flatMap(({ name }) => {
    const own = ended.filter((run) => isRunOf(name, run));
    return [own.at(-1), own.findLast((run) => !wasCancelled(run)), own.findLast(({ state }) => state === 'done')];
  });
  const forgotten = new Set(ended.slice(0, -runsKept).filter((run) => !last.includes(run)));
  return runs.filter((run) => !forgotten.has(run));
}

const fresh = { state: 'placed', life: '', problem: '' } as const;

interface Due extends Pick<Run, 'id' | 'release' | 'command'> {
  readonly isJob: boolean;
  readonly keeper: string | undefined;
  /** The run before, if it has not ended yet. Then a job is left out, and a release command waits (OPS-3). */
  readonly blockedBy?: Run | undefined;
}

function preparation({ app, placed }: AppSnapshot): readonly Due[] {
  if (app.isStopped || app.rollout === null || app.rollout.isCancelled || !isUnprepared(app.rollout)) return [];
  if (isHeldBack(app.rollout)) return [];

  const release = releaseOf(app, app.rollout.to)!;
  const { number, prepare: command } = release;
  const blockedBy = placed.runs.find((run) => isPreparation(run) && !hasEnded(run));

  return [{ id: preparationOf(number), release: number, command, keeper: keeperFor(release), isJob: false, blockedBy }];
}

function jobs({ app, placed: { runs, jobsUntilMs }, wallMs, ageMs }: AppSnapshot): readonly Due[] {
  const release = releaseOf(app, baseOf(app));
  if (app.isStopped || app.areJobsHeld || release === undefined || release.jobs.length === 0) return [];
  if (isClosed(app)) return [];

  // CLOCK-1: a time in the future comes from a wrong clock. It stands for the moment at which this manager first saw it.
  const seenMs = (storedMs: number): number => wallMs - ageMs(`future ${storedMs}`);
  const deployedMs = release.atMs > wallMs ? seenMs(release.atMs) : release.atMs;
  const consideredMs = isInFuture(jobsUntilMs, wallMs) ? seenMs(jobsUntilMs) : jobsUntilMs;
  const sinceMs = Math.max(consideredMs, deployedMs, wallMs - runLateMsMax);

  return release.jobs.flatMap((job) => {
    const schedule = parseSchedule(job.schedule);
    const dueMs = schedule.ok ? lastDue(schedule.value, sinceMs, wallMs) : undefined;
    if (dueMs === undefined) return [];
    const id = `${job.name}@${minuteText(dueMs)}`;
    const blockedBy = runs.find((run) => isRunOf(job.name, run) && !hasEnded(run));
    const keeper = keeperFor(release, job.uses);
    return [{ id, release: release.number, command: job.command, keeper, isJob: true, blockedBy }];
  });
}

/** A run that was only placed on a peer that is gone begins elsewhere. One that has begun there is lost. */
function follow(run: Run, snapshot: AppSnapshot): Run {
  const { app, hosts, goneMs } = snapshot;
  if (run.state === 'placed' && run.cancellation !== undefined)
    return { ...run, state: 'failed', problem: run.cancellation };
  if (run.state === 'placed' && awaitsFolder(app.name, run, hosts)) return followFolder(run, snapshot);

  const host = hosts.find(({ peer }) => peer === run.peer);
  if (run.state === 'begun')
    return isLost(run, host, snapshot) ? { ...run, state: 'lost', problem: 'its peer stopped' } : run;
  if (host !== undefined || goneMs(run.peer) <= 0) return run;

  const other = hostFor(snapshot, run.keeper, run.release);
  return other === undefined ? run : { ...run, peer: other.peer };
}

/** OPS-3: whether the process of a run has ended with its peer, even if it ignores the first signal. */
function isLost(run: Run, host: Host | undefined, { app, goneMs, ageMs }: AppSnapshot): boolean {
  const release = releaseOf(app, run.release);
  const stopMs = (release && modelOf(release, run.keeper))?.stopMs ?? 0;
  if (host === undefined) return goneMs(run.peer) > onceStartMs + stopMs;

  // The runner of the peer's last start may still wait for it.
  return host.life !== run.life && ageMs(`orphan ${run.id}`) >= stopMs;
}

function followFolder(run: Run, snapshot: AppSnapshot): Run {
  if (ageOf(run, snapshot) > runLateMsMax)
    return { ...run, state: 'failed', problem: `the folder of ${run.keeper} was unavailable` };

  const peer = holderFor(snapshot, run.keeper!)?.peer ?? run.peer;
  return peer === run.peer ? run : { ...run, peer };
}

function ageOf({ id }: Run, { ageMs }: AppSnapshot): number {
  return ageMs(`run ${id}`);
}

function hostFor(snapshot: AppSnapshot, keeper?: string, number = snapshot.app.live): Host | undefined {
  const holder = keeper === undefined ? undefined : holderFor(snapshot, keeper);
  if (holder !== undefined) return holder;

  const release = releaseOf(snapshot.app, number);
  const isUnfit = (host: Host): number => Number(!canRunOn(release && modelOf(release), host));
  const able = snapshot.hosts.filter(({ isLeaving, hasRoom }) => !isLeaving && hasRoom);
  return able.sort(
    (a, b) =>
      isUnfit(a) - isUnfit(b) ||
      Number(a.isQuarantined ?? false) - Number(b.isQuarantined ?? false) ||
      a.instances.length - b.instances.length ||
      (a.peer < b.peer ? -1 : 1),
  )[0];
}
