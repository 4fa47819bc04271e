/** Chooses the state to which the restore of an application goes. */

import {
  type App,
  type Data,
  dataOf,
  gonePartsOf,
  isAmong,
  localLossOf,
  lostPartsOf,
  type PointMark,
  pointNameOf,
  type RestorePoint,
  releaseOf,
  setOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import { earlierReleaseOf } from '../hosting/index.ts';
import type { AppState } from '../workflows/index.ts';
import { type BackupPlaces, lossOf } from './coverage.ts';
import { pointsIn } from './pointRecords.ts';

/** `release`: the point before the one that has replaced it; missing: that of a rollback. */
export type RestoreTarget =
  | { readonly kind: 'point'; readonly number: number }
  | { readonly kind: 'release'; readonly number?: number | undefined }
  | { readonly kind: 'time'; readonly atMs: number };

/** `point` is the id of one. A folder has that, or the id of a backup and how much later than the plan that is. */
export type PlannedPart =
  | {
      readonly kind: 'folder';
      readonly name: string;
      readonly point?: string;
      readonly snapshot?: string;
      readonly gapMs?: number;
    }
  | {
      readonly kind: 'database';
      readonly name: string;
      readonly atMs: number;
      readonly point?: string;
      readonly mark?: PointMark & { readonly lineage: string };
      /** A local backup has it. */
      readonly isLocal?: boolean;
    }
  | { readonly kind: 'store'; readonly name: string; readonly atMs: number; readonly version?: number };

export interface RestorePlan {
  /** The moment that it reaches, in milliseconds since 1970. */
  readonly atMs: number;
  readonly point?: Pick<RestorePoint, 'id' | 'number' | 'title'>;
  readonly release: number;
  readonly ahead?: App['ahead'];
  readonly otherReleases?: RestorePoint['otherReleases'];
  readonly parts: readonly PlannedPart[];
  /** Data that keeps its present state. */
  readonly uncovered: readonly Uncovered[];
  /** The parts whose present state is out of reach. While that lasts, the restore waits for no point with them. */
  readonly lost?: readonly Uncovered[];
}

export interface PlanInput extends AppState, BackupPlaces {
  readonly app: App;
}

export function withLostParts(plan: RestorePlan, input: PlanInput): RestorePlan {
  const lost = plan.parts.flatMap(({ kind, name }) => {
    const reason = lossOf(setOf({ kind, name }, input.sets), input);
    return reason === undefined ? [] : { kind, name, reason };
  });

  return { ...plan, lost };
}

export function planOfPoint(point: RestorePoint, input: PlanInput): Result<RestorePlan, string> {
  const { id, number, title, atMs, release, ahead, otherReleases } = point;
  const [lost] = lostPartsOf(point, input);
  if (lost !== undefined) return failure(`${pointNameOf(number)} has lost ${lost.name}, because ${lost.reason}`);

  const gone = gonePartsOf(point, input);
  const kept = point.parts.filter((part) => !isAmong(gone, part));
  const parts = kept.map((part): PlannedPart => {
    const { name } = part;
    if (part.kind === 'folder') return { kind: 'folder', name, point: id };
    if (part.kind === 'store') return { kind: 'store', name, atMs: timeOfVersion(part.version), version: part.version };

    return {
      kind: 'database',
      name,
      atMs: part.atMs,
      point: id,
      mark: { atMs: part.atMs, xid: part.xid, lineage: part.lineage },
      isLocal: localLossOf(part, id, input) === undefined,
    };
  });

  const uncovered = [...point.uncovered, ...gone.map(({ kind, name, reason }) => ({ kind, name, reason }))];
  return success({
    atMs,
    point: { id, number, title },
    release: release.number,
    ahead,
    otherReleases,
    parts,
    uncovered,
  });
}

/** A copy gets only the data that its release uses. */
export function planOfCopy(app: App, plan: RestorePlan): RestorePlan {
  const used = dataOf(app, plan.release);
  const isUsed = (part: Data): boolean => isAmong(used, part);

  return { ...plan, parts: plan.parts.filter(isUsed), uncovered: plan.uncovered.filter(isUsed) };
}

export function planOfTarget(
  target: Exclude<RestoreTarget, { readonly kind: 'time' }>,
  input: PlanInput,
): Result<RestorePlan, string> {
  const point = target.kind === 'point' ? pointWith(target.number, input) : pointAfter(target.number, input);

  return point.ok ? planOfPoint(point.value, input) : point;
}

export function pointWith(number: number, state: AppState): Result<RestorePoint, string> {
  const point = pointsIn(state).points.find((one) => one.number === number);

  return point
    ? success(point)
    : failure(`${state.name} has no restore point ${pointNameOf(number)}. selfman points ${state.name} lists them`);
}

/** Returns the first point of the last rollout that has begun on a release. */
function pointAfter(wanted: number | undefined, input: PlanInput): Result<RestorePoint, string> {
  const { name, app } = input;
  const hasFailed = app.rollout?.phase === 'back' && app.rollout.guard?.point !== undefined;
  const returned = hasOnlyCodeReturned(input) ? (releaseOf(app, app.live)?.copyOf ?? app.live) : undefined;
  const number = wanted ?? (hasFailed ? app.live : (returned ?? earlierReleaseOf(app)?.number));
  if (number === undefined) return failure(`${name} has no earlier release that ran. See selfman points ${name}`);

  // The operator means the failed release, so the default must not discard the live one too.
  if (wanted === undefined && app.rollout?.phase === 'back' && number !== app.live)
    return failure(
      `the failed v${app.rollout.to} is taken back already. To take v${app.live} back too: selfman rollback ${name} --to ${number} --with-data`,
    );

  const own = pointsIn(input).points.filter(({ cause, release }) => cause === 'release' && release.number === number);
  const ordinary = own.filter(({ ahead }) => ahead === undefined);
  const first = ordinary.find(({ nextRelease }) => nextRelease === ordinary.at(-1)!.nextRelease);

  return first
    ? success(first)
    : failure(
        `${name} has no restore point from the end of v${number}. selfman points ${name} lists them, and selfman apps restore --at takes a time`,
      );
}

/** Whether the last change was a rollback without the data. */
function hasOnlyCodeReturned(input: PlanInput): boolean {
  const { rollout } = input.app;
  const restoredMs = pointsIn(input).restores?.at(-1)?.endedMs ?? 0;

  return rollout?.rolledBackBy !== undefined && rollout.phase === 'live' && rollout.beganMs > restoredMs;
}
