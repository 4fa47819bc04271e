/** Chooses the state to which the restore of an application to a time goes. */
import {
  type App,
  chooseFolderBackup,
  type Data,
  dataNameOf,
  dataOf,
  type KeptFiles,
  localHolderOf,
  lostPartsOf,
  type PastRestore,
  pointNameOf,
  type RestorePoint,
  releaseOf,
  restoreAliveMs,
  type StoreBase,
  setOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Snapshot } from '../../../management/backup/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import type { Reports } from './coverage.ts';
import { overshootMsMax, overshootShareMax } from './limits.ts';
import { pointsIn } from './pointRecords.ts';
import { type PlanInput, type PlannedPart, planOfPoint, type RestorePlan } from './restorePlan.ts';

/** The snapshots of the repository, the newest first. */
export type Listing = Parameters<typeof chooseFolderBackup>[1];

/** `untilMs`: it has all files that were synced before then. */
type Backup = Snapshot & { readonly untilMs: number };

/** A plan, and the latest time that gives it too. */
interface Choice {
  readonly plan: RestorePlan;
  readonly reachedMs: number;
}

/** Fails if the nearest moment that all data reaches is far from the wanted one. */
export async function planOfTime(
  wantedMs: number,
  input: PlanInput,
  list: () => Promise<Listing | undefined>,
): Promise<Result<RestorePlan, string>> {
  if (wantedMs > Date.now()) return failure(`${new Date(wantedMs).toISOString()} is in the future. Times are in UTC`);

  const chosen = await chooseMoment(wantedMs, input, list);
  if (!chosen.ok) return chosen;

  const { plan, reachedMs } = chosen.value;
  const time = new Date(reachedMs).toISOString();
  const way = plan.point === undefined ? `--at ${time}` : `--point ${pointNameOf(plan.point.number)}`;
  const advice = `To go there: selfman apps restore ${input.name} ${way}`;

  if (wantedMs - reachedMs > Math.max(overshootMsMax, overshootShareMax * (Date.now() - wantedMs)))
    return failure(`the last moment before that time to which all its data can go is ${time}. ${advice}`);

  return hasPartRestoreIn(reachedMs, wantedMs, plan, input)
    ? failure(`a part of it was restored after ${time}, the last moment to which all its data can go. ${advice}`)
    : success(plan);
}

/** Whether that moment has data which the restore of one part has discarded before the wanted time. */
function hasPartRestoreIn(fromMs: number, toMs: number, { point }: RestorePlan, input: PlanInput): boolean {
  // No point is taken during a restore, but a volume may get a backup.
  const ends = input.sets.flatMap(({ restore }) =>
    point === undefined && restore?.aliveMs && !restore.workflow ? restore.aliveMs + restoreAliveMs : [],
  );

  return [...(pointsIn(input).partRestores ?? []), ...ends].some((atMs) => fromMs < atMs && atMs <= toMs);
}

/** Databases and stores reach any time, and folders only their points and backups. So those decide. */
async function chooseMoment(
  wantedMs: number,
  input: PlanInput,
  list: () => Promise<Listing | undefined>,
): Promise<Result<Choice, string>> {
  const { name, app } = input;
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
  if (restore !== undefined && Math.max(atMs, point?.atMs ?? atMs) < restore.endedMs) {
    const earlier = await chooseMoment(restore.toMs, input, async () => listing);
    return earlier.ok ? success({ plan: earlier.value.plan, reachedMs: restore.endedMs }) : earlier;
  }

  if (point !== undefined && point.atMs >= atMs) return choiceOf(planOfPoint(point, input), point.atMs);

  const lacking = folders.find((_, i) => backups[i] === undefined);
  if (lacking !== undefined)
    return failure(
      `${lacking.name} has neither a backup nor a complete restore point up to that time. See selfman points ${name} and selfman backups`,
    );

  const chosen = folders.map((folder, i) =>
    firstWith(atMs, backups[i]!, (toMs) => backupOf(folder, toMs, listing!, input.reports)),
  );
  const reachedMs = Math.min(wantedMs, ...backups.map((backup) => Math.max(backup!.toMs, backup!.untilMs)));
  return choiceOf(planOfBackups(atMs, chosen, input), reachedMs);
}

function choiceOf(plan: Result<RestorePlan, string>, reachedMs: number): Result<Choice, string> {
  return plan.ok ? success({ plan: plan.value, reachedMs }) : plan;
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

/** Returns the first backup with all files of a moment, which another volume may have set. So no row lacks its file. */
function firstWith(atMs: number, last: Backup, backupUpTo: (toMs: number) => Backup | undefined): Backup {
  const earlier = backupUpTo(last.toMs - 1);

  return earlier !== undefined && earlier.untilMs >= atMs ? firstWith(atMs, earlier, backupUpTo) : last;
}

function planOfBackups(atMs: number, backups: readonly Backup[], input: PlanInput): Result<RestorePlan, string> {
  const { app, sets } = input;
  const release = releaseAt(input, atMs);
  if (release === undefined) return failure(`${app.name} keeps no release from the time of its backups`);

  const parts: PlannedPart[] = [];
  const uncovered: Uncovered[] = [];
  for (const data of dataOf(app, release)) {
    const part = partAt(data, atMs, backups, input);
    if (part !== undefined) parts.push(part);
    else if (data.kind !== 'store' && setOf(data, sets) === undefined)
      uncovered.push({ ...data, reason: 'it was deleted' });
    else
      return failure(
        `${data.name} has no backup from that time on a peer that answers. See selfman points ${app.name}`,
      );
  }

  const ahead = release === app.live ? aheadIn(app, backups) : undefined;
  return parts.length > 0
    ? success({ atMs, release, ahead, parts, uncovered })
    : failure(`${app.name} had no data then`);
}

/** Returns undefined if no backup can have that time. Those of the repository are searched only by the restore. */
function partAt(data: Data, atMs: number, backups: readonly Backup[], input: PlanInput): PlannedPart | undefined {
  const { kind, name } = data;
  const { reports, repository, localStores, peers } = input;
  const hasRepository = repository?.dueMs !== undefined;

  if (kind === 'folder') {
    const backup = backups.find((one) => one.name === name);
    return backup && { kind, name, snapshot: backup.id, gapMs: Math.max(0, backup.toMs - atMs) };
  }

  if (kind === 'store') {
    const hasTime = ({ id, peer, fromVersion, toVersion }: StoreBase): boolean =>
      peers.get(peer) === true &&
      timeOfVersion(fromVersion) < atMs &&
      (id === localStores!.current || atMs < timeOfVersion(toVersion));
    return hasRepository || localStores?.bases.some(hasTime) ? { kind, name, atMs } : undefined;
  }

  const set = setOf(data, input.sets);
  const hosts = [...reports.values()].filter(({ peer }) => peers.get(peer));
  const isLocal = set !== undefined && localHolderOf(set, { atMs }, hosts) !== undefined;
  const hasOthers = hasRepository || hosts.some(({ hasBackupFolder }) => hasBackupFolder);
  return set !== undefined && (isLocal || hasOthers) ? { kind, name, atMs, isLocal } : undefined;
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

  const { sequence, data, toMs, wholeMs = toMs } = chosen.value;
  const saved = reports.get(primary)?.volumes?.[id]?.repository;
  const isLast = data === id && sequence !== undefined && saved?.sequence === sequence;
  return { ...chosen.value, untilMs: isLast && (saved.savedMs ?? 0) > toMs ? saved.savedMs! : wholeMs };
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
