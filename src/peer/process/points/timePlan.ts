/** Chooses the state to which the restore of an application to a time goes. */
import {
  type App,
  chooseFolderBackup,
  dataNameOf,
  type KeptFiles,
  type PastRestore,
  type RestorePoint,
  releaseOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Snapshot } from '../../../management/backup/index.ts';
import { dataOf, obstacleOf, type Reports, setOf, storeObstacleOf } from './coverage.ts';
import { pointsIn } from './pointRecords.ts';
import { lostPartsOf, type PlanInput, type PlannedPart, planOfPoint, type RestorePlan } from './restorePlan.ts';

/** The snapshots of the repository, the newest first. */
export type Listing = Parameters<typeof chooseFolderBackup>[1];

/** `untilMs`: its volume is known to have stayed like this until then. */
type Backup = Snapshot & { readonly untilMs: number };

/** Databases and stores reach any time, and folders only their points and backups. So those decide. */
export async function planOfTime(
  wantedMs: number,
  input: PlanInput,
  list: () => Promise<Listing | undefined>,
): Promise<Result<RestorePlan, string>> {
  const { name, app } = input;
  if (wantedMs > Date.now()) return failure(`${new Date(wantedMs).toISOString()} is in the future. Times are in UTC`);

  const release = releaseAt(input, wantedMs);
  if (release === undefined)
    return failure(`${name} keeps no release from that time. selfman apps ${name} --releases lists them`);

  const folders = dataOf(app, release).flatMap((part) =>
    part.kind === 'folder' ? ((setOf(part, input.sets) as KeptFiles) ?? []) : [],
  );
  const listing = folders.length === 0 ? undefined : await list();
  const backups = folders.map((folder) => listing && backupOf(folder, wantedMs, listing, input.reports));
  const atMs = Math.min(wantedMs, ...backups.map((backup) => backup?.untilMs ?? Number.NEGATIVE_INFINITY));
  const point = pointBefore(wantedMs, input);

  // Whatever was saved before a restore may be what that has discarded.
  const restore = restoreBefore(wantedMs, input);
  const sinceMs = restore?.endedMs ?? Number.NEGATIVE_INFINITY;
  if (restore !== undefined && Math.max(atMs, point?.atMs ?? atMs) < sinceMs)
    return planOfTime(restore.toMs, input, async () => listing);

  if (point !== undefined && point.atMs >= atMs) return planOfPoint(point, input);

  const lacking = folders.find((_, i) => backups[i] === undefined);
  if (lacking !== undefined)
    return failure(
      `${lacking.name} has neither a backup nor a complete restore point up to that time. See selfman points ${name} and selfman backups`,
    );

  const nearest = folders.map((folder, i) => {
    const earlier = backupOf(folder, atMs, listing!, input.reports);

    return earlier === undefined || earlier.untilMs < sinceMs ? backups[i]! : nearerOf(backups[i]!, earlier, atMs);
  });
  return planOfBackups(atMs, nearest, input);
}

/** No client has seen the data that an automatic undo has discarded, so only its exact time selects that. */
function pointBefore(atMs: number, input: PlanInput): RestorePoint | undefined {
  const isComplete = (point: RestorePoint): boolean =>
    point.uncovered.length === 0 && lostPartsOf(point, input).length === 0;
  const isInTime = (point: RestorePoint): boolean =>
    point.cause === 'failure' ? point.atMs === atMs : point.atMs <= atMs;

  return pointsIn(input).points.findLast((point) => isInTime(point) && isComplete(point));
}

/** With wrong clocks a restore may seem to have gone to the future. That one is ignored. */
function restoreBefore(atMs: number, input: PlanInput): PastRestore | undefined {
  return pointsIn(input).restores?.findLast(({ endedMs, toMs }) => endedMs <= atMs && toMs < endedMs);
}

/** Another volume may have set the moment to an earlier one than that of the last backup. */
function nearerOf(last: Backup, earlier: Backup, atMs: number): Backup {
  return Math.abs(gapMsOf(earlier, atMs)) < Math.abs(gapMsOf(last, atMs)) ? earlier : last;
}

function gapMsOf({ toMs, untilMs }: Backup, atMs: number): number {
  return toMs > atMs ? toMs - atMs : Math.min(0, untilMs - atMs);
}

function planOfBackups(atMs: number, backups: readonly Backup[], input: PlanInput): Result<RestorePlan, string> {
  const { app, sets, repository } = input;
  const release = releaseAt(input, atMs);
  if (release === undefined) return failure(`${app.name} keeps no release from the time of its backups`);

  const parts: PlannedPart[] = [];
  const uncovered: Uncovered[] = [];
  for (const data of dataOf(app, release)) {
    const { kind, name } = data;
    const backup = backups.find((one) => one.name === name);
    const obstacles = {
      folder: () => (backup ? undefined : { reason: 'it has no backup from that time' }),
      database: () => obstacleOf(setOf(data, sets), app, repository, input.reports),
      store: () => storeObstacleOf(repository),
    };

    const obstacle = obstacles[kind]();
    if (obstacle !== undefined) uncovered.push({ ...data, reason: obstacle.reason });
    else
      parts.push(
        kind === 'folder' ? { kind, name, snapshot: backup!.id, gapMs: gapMsOf(backup!, atMs) } : { kind, name, atMs },
      );
  }

  const reasons = uncovered.map(({ name, reason }) => `${name} cannot be restored, because ${reason}`);
  return parts.length > 0
    ? success({ atMs, release, ahead: release === app.live ? aheadIn(app, backups) : undefined, parts, uncovered })
    : failure(reasons.join('. ') || `${app.name} had no data then`);
}

/** POINT-4: a service keeps the image of a failed release, unless its volume gets a backup from before that. */
function aheadIn(app: App, backups: readonly Backup[]): App['ahead'] {
  const isUndone = (service: string, release: number): boolean =>
    backups.some(({ name, toMs }) => name === dataNameOf(app.name, service) && toMs < releaseOf(app, release)!.atMs);
  const kept = Object.entries(app.ahead ?? {}).filter(([service, release]) => !isUndone(service, release));

  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

function backupOf(folder: KeptFiles, atMs: number, listing: Listing, reports: Reports): Backup | undefined {
  const { name, id, primary, ancestors = [] } = folder;
  const chosen = chooseFolderBackup({ name, owners: [id, ...ancestors], atMs }, listing);
  if (!chosen.ok) return undefined;

  const { sequence, data, toMs } = chosen.value;
  const saved = reports.get(primary)?.volumes?.[id]?.repository;
  const isLast = data === id && sequence !== undefined && saved?.sequence === sequence;
  return { ...chosen.value, untilMs: Math.max(toMs, (isLast && saved.savedMs) || toMs) };
}

/** Returns the release of the last deployment, rollback or restore up to a time. */
function releaseAt(input: PlanInput, atMs: number): number | undefined {
  const { rollout, live, releases, rollbacks = [] } = input.app;
  if (rollout?.phase === 'live' && rollout.sinceMs <= atMs) return live;

  const deployments = releases.filter((one) => one.wasLive).map((one) => ({ release: one.number, endedMs: one.atMs }));
  const changes = [...deployments, ...rollbacks, ...(pointsIn(input).restores ?? [])];
  const last = changes
    .filter(({ endedMs }) => endedMs <= atMs)
    .sort((a, b) => a.endedMs - b.endedMs)
    .at(-1);

  // After a removal a later release can have that number.
  const release = last && releaseOf(input.app, last.release);
  return release !== undefined && release.atMs <= atMs ? release.number : undefined;
}
